package io.distlock.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.distlock.browser.SampleProcess.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Page.GetByRoleOptions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.RequestOptions;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.samples.microservices.account.AccountApplication;
import io.distlock.samples.microservices.order.OrderApplication;
import io.distlock.samples.microservices.stock.StockApplication;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Opens the pages of running samples, and does there what an operator does. With {@code -Ddocumentation.write=true} it takes the pictures of the README. */
class ConsoleIT {

    private static final Path IMAGES = Boolean.getBoolean("documentation.write")
            ? Path.of("../../docs/images").toAbsolutePath()
            : Path.of("target", "images");

    private static Chromium chromium;

    private final List<String> problems = new CopyOnWriteArrayList<>();
    private BrowserContext context;
    private Page page;

    @BeforeAll
    static void startBrowser() {
        chromium = new Chromium();
        PlaywrightAssertions.setDefaultAssertionTimeout(TestTimeout.LIMIT.toMillis());
    }

    @AfterAll
    static void stopBrowser() {
        chromium.close();
    }

    @BeforeEach
    void openPage() {
        context = chromium.browser().newContext();
        context.setDefaultTimeout(TestTimeout.LIMIT.toMillis());
        page = context.newPage();
        page.setViewportSize(1180, 440);
        page.onPageError(problems::add);
        page.onDialog(dialog -> problems.add("a dialog: " + dialog.message()));
        page.onConsoleMessage(message -> {
            if (message.text().contains("Content Security Policy")) {
                problems.add(message.text());
            }
        });
        page.onRequest(request -> {
            if (!request.url().startsWith("http://localhost:")) {
                problems.add("a request to " + request.url());
            }
        });
    }

    @AfterEach
    void closePage() {
        context.close();
        assertThat(problems).isEmpty();
    }

    @Test
    void lockThatOthersWaitForIsFoundAndReleased() throws Exception {
        try (SampleProcess quickstart = SampleProcess.start(
                "quickstart",
                "io.distlock.samples.quickstart.QuickstartApplication",
                "--server.port=" + FreePorts.nextRow(2),
                "--distlock.locks.stock.wait-time=10m",
                // No lock may be lost during a pause of the machine.
                "--distlock.lease-time=30s",
                "--distlock.redis.command-timeout=30s",
                "--spring.data.redis.timeout=30s",
                // this and the next: other tests need them on the class path
                "--distlock.txn.enabled=false",
                "--spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")) {
            MatchResult ports = quickstart.awaitOutput(
                    "localhost:(\\d+)/stock/sku-1/stocktaking[\\s\\S]*localhost:(\\d+)/stock/sku-2/stocktaking");
            String first = "http://localhost:" + ports.group(1);
            String second = "http://localhost:" + ports.group(2);
            String hostile = "<img src=x onerror=alert(1)>";

            call("POST", second + "/stock/lamp/stocktaking?seconds=600");
            call("POST", second + "/stock/sku-2/stocktaking?seconds=600");
            call("POST", first + "/stock/sku-1/stocktaking?seconds=600");
            await().atMost(TestTimeout.LIMIT)
                    .until(() ->
                            call("GET", first + "/actuator/locks/stock/lamp").statusCode() == 200);
            call("POST", first + "/stock/lamp/stocktaking?seconds=1");
            page.navigate(first + "/actuator/distlock");

            assertThat(page.getByRole(AriaRole.HEADING, named("1 process waiting for stock lamp")))
                    .isVisible();
            assertThat(page.locator("tbody tr")).hasCount(3);
            page.screenshot(new Page.ScreenshotOptions().setPath(IMAGES.resolve("console-locks.png")));

            call("POST", first + "/stock/sku-1/stocktaking?seconds=1"); // waits for a call of its own process
            assertThat(page.getByRole(AriaRole.ROW).filter(new Locator.FilterOptions().setHasText("sku-1")))
                    .containsText("1 call");

            call("POST", first + "/stock/%s/stocktaking?seconds=600".formatted(encoded(hostile)));
            assertThat(page.getByText(hostile)).isVisible();
            assertThat(page.locator("main img")).hasCount(0);

            page.getByRole(AriaRole.LINK, named("stock lamp")).click();
            page.getByRole(AriaRole.BUTTON, named("Force release")).click();
            Locator release = page.getByRole(AriaRole.BUTTON, named("Release lock"));
            release.click(); // wants a reason
            page.getByLabel("Reason").fill("the stock is counted by hand");
            release.click();
            assertThat(page.getByText("The lock was released.")).isVisible();
        }
    }

    @Test
    void transactionThatHangsIsFoundAndAnotherAborted() throws Exception {
        int port = FreePorts.nextRow(2);
        String order = "http://localhost:" + port;
        String prepared = "http://localhost:%d/actuator/transactions".formatted(port + 1);
        try (PostgresServer database = PostgresServer.start();
                SampleProcess orders = startService("order", port, database, port);
                SampleProcess payments = startService("payment", port + 1, database, port)) {
            orders.awaitOutput(ReviewedOrders.STARTED);
            payments.awaitOutput(ReviewedOrders.STARTED);
            Locator dialog = page.getByRole(AriaRole.DIALOG);

            call("POST", order + "/orders/chair");
            awaitInDoubt(prepared, true);
            page.navigate(order + "/actuator/distlock#transactions");
            page.getByRole(AriaRole.LINK, named("OrderService.placeWithReview")).click();
            assertThat(dialog.getByRole(AriaRole.TABLE)).containsText("payment");
            page.getByRole(AriaRole.BUTTON, named("Resolve")).click();
            page.getByLabel("Reason").fill("the customer has called");
            page.getByRole(AriaRole.BUTTON, named("Abort transaction")).click();
            assertThat(page.getByText("ABORT was recorded")).isVisible();
            awaitInDoubt(prepared, false);
            call("POST", order + "/orders/chair/approval");
            page.navigate(order + "/actuator/distlock?aborted#transactions");
            page.getByRole(AriaRole.SEARCHBOX).fill("rolled back");
            page.waitForResponse(Pattern.compile("filter=rolled"), () -> {});
            assertThat(page.locator(".outcomes li")).containsText("by operator");
            assertThat(page.locator(".outcomes li")).not().containsText("No response");

            call("POST", order + "/orders/table");
            orders.awaitOutput("table awaits approval");
            signal("STOP", payments);
            try {
                call("POST", order + "/orders/table/approval");
                page.navigate(order + "/actuator/distlock?again#transactions");
                Locator hanging = page.getByRole(AriaRole.LISTITEM)
                        .filter(new Locator.FilterOptions().setHasText("The commit is failing in payment"));
                hanging.getByRole(AriaRole.LINK).click();
                assertThat(dialog.getByRole(AriaRole.TABLE)).containsText("COMMIT");
                assertThat(dialog.getByRole(AriaRole.ROWHEADER)).hasText(new Pattern[] {
                    Pattern.compile("order:dataSource"), Pattern.compile("payment.*POST /payments")
                });
                page.setViewportSize(1180, 1400);
                dialog.screenshot(new Locator.ScreenshotOptions().setPath(IMAGES.resolve("console-transaction.png")));
            } finally {
                signal("CONT", payments);
            }
        }
    }

    @Test
    void declinedOrderIsExplainedByItsId() throws Exception {
        int port = FreePorts.nextRow(3);
        try (PostgresServer database = PostgresServer.start();
                SampleProcess orders = startSample(OrderApplication.class, 0, port, database);
                SampleProcess stock = startSample(StockApplication.class, 1, port, database);
                SampleProcess account = startSample(AccountApplication.class, 2, port, database)) {
            List.of(orders, stock, account).forEach(service -> service.awaitOutput("Started \\w+Application"));
            JdbcClient.create(DatabaseUrl.dataSource(database.jdbcUrl("stock_db")))
                    .sql("INSERT INTO stock VALUES ('book', 10)")
                    .update();
            assertThat(placeOrder(port, 4711, "book")).isEqualTo(409);
            assertThat(placeOrder(port, 4712, "lamp")).isEqualTo(409);

            page.navigate("http://localhost:%d/actuator/distlock#transactions".formatted(port));
            Locator outcomes = page.locator(".outcomes li");
            assertThat(outcomes).hasCount(2);
            page.getByRole(AriaRole.SEARCHBOX).fill("4711");

            assertThat(outcomes.filter(new Locator.FilterOptions().setHasText("stock, POST /deduct")))
                    .hasCount(0);
            assertThat(outcomes).containsText(Pattern.compile("Rolled back.*4711.*account, POST /debit"));

            JdbcClient.create(DatabaseUrl.dataSource(database.jdbcUrl("account_db")))
                    .sql("INSERT INTO account VALUES ('alice', 100)")
                    .update();
            assertThat(placeOrder(port, 4711, "book")).isEqualTo(200);

            assertThat(outcomes).containsText("Committed later");
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(IMAGES.resolve("console-outcomes.png"))
                    .setFullPage(true));
            outcomes.locator("summary").click();
            assertThat(outcomes.locator("details"))
                    .hasText("account, POST /debit: ResponseStatusException: Insufficient funds"
                            + "the client threw feign.FeignException$Conflict");
        }
    }

    private int placeOrder(int port, int id, String item) {
        Map<String, Object> order = Map.of("id", id, "customer", "alice", "item", item, "quantity", 1, "amount", 15);
        return page.request()
                .post(
                        "http://localhost:%d/orders".formatted(port),
                        RequestOptions.create().setData(order).setTimeout(0))
                .status();
    }

    /** Starts a service of the microservices sample, with the endpoints exposed. */
    private static SampleProcess startSample(Class<?> application, int index, int firstPort, PostgresServer database)
            throws IOException {
        List<String> names = List.of("order", "stock", "account");
        String name = names.get(index);
        database.createDatabase(name + "_db");
        List<String> arguments = new ArrayList<>(List.of(
                "--server.address=localhost",
                "--server.port=" + (firstPort + index),
                "--spring.application.name=" + name,
                "--spring.datasource.url=" + database.jdbcUrl(name + "_db"),
                "--spring.datasource.username=" + database.username(),
                "--spring.sql.init.mode=always",
                "--spring.sql.init.schema-locations=classpath:%s-schema.sql".formatted(name),
                "--distlock.enabled=false",
                "--DISTLOCK_SECRET=" + "0123456789abcdef".repeat(4),
                "--management.endpoints.web.exposure.include=transactions,distlock"));
        for (String other : names) {
            arguments.add("--spring.cloud.discovery.client.simple.instances.%s[0].uri=http://localhost:%d"
                    .formatted(other, firstPort + names.indexOf(other)));
        }
        return SampleProcess.start("microservices", application.getName(), arguments.toArray(String[]::new));
    }

    private static SampleProcess startService(String name, int port, PostgresServer database, int orderPort)
            throws IOException {
        database.createDatabase(name + "_db");
        return SampleProcess.start(
                name,
                ReviewedOrders.class.getName(),
                "--server.address=localhost",
                "--server.port=" + port,
                "--spring.application.name=" + name,
                "--spring.datasource.url=" + database.jdbcUrl(name + "_db"),
                "--spring.datasource.username=" + database.username(),
                "--distlock.enabled=false",
                "--distlock.initialize-schema=always",
                "--distlock.txn.services=order,payment",
                "--distlock.txn.secret=" + "0123456789abcdef".repeat(4),
                "--distlock.txn.http.targets.order.url=http://localhost:" + orderPort,
                "--distlock.txn.http.targets.payment.url=http://localhost:" + (orderPort + 1),
                "--distlock.txn.recovery.interval=1s",
                "--distlock.txn.shutdown-timeout=1s",
                "--management.endpoints.web.exposure.include=transactions,distlock",
                "--management.endpoint.transactions.access=unrestricted");
    }

    private static void awaitInDoubt(String endpoint, boolean expected) {
        await().atMost(TestTimeout.LIMIT)
                .until(() -> call("GET", endpoint).body().contains("\"in-doubt\"") == expected);
    }

    /** A process that is stopped keeps its connections and does not answer. */
    private static void signal(String name, SampleProcess process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    private static GetByRoleOptions named(String name) {
        return new GetByRoleOptions().setName(name);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
