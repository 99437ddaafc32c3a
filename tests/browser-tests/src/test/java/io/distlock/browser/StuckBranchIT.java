package io.distlock.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** An operator identifies and settles branches whose confirm always fails, on an instance that did not begin the transaction. */
class StuckBranchIT {

    private static final String MARKUP = "<b>lamp</b>";

    @ParameterizedTest
    @ValueSource(strings = {"jackson", "gson"})
    void branchesAreIdentifiedAndSettledAfterARestart(String mapper) {
        PlaywrightAssertions.setDefaultAssertionTimeout((double) TestTimeout.LIMIT.toMillis());
        try (PostgresServer database = PostgresServer.start();
                Chromium chromium = new Chromium()) {
            try (ConfigurableApplicationContext first = start(database, mapper)) {
                first.getBean(Orders.class).place();
            }
            try (ConfigurableApplicationContext second = start(database, mapper)) {
                Page page = chromium.browser().newPage();
                page.setDefaultTimeout((double) TestTimeout.LIMIT.toMillis());
                page.setViewportSize(1180, 1200);
                FormLogin.logIn(page, second);
                page.navigate(FormLogin.addressOf(second) + "/actuator/distlock#transactions");
                assertThat(page.locator("#build")).hasText(Pattern.compile("distlock \\S+, commit \\w+"));
                page.locator(".transactions a").click();

                Locator lamp = branch(page, MARKUP);
                assertThat(lamp).containsText("Unknown product " + MARKUP);
                assertThat(lamp).containsText("Attempts");
                page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "images", "stuck-branch.png")));
                settle(page, lamp);
                assertThat(page.locator(".branch button")).hasCount(1);
                settle(page, branch(page, "chair"));

                assertThat(page.locator(".empty h2")).hasText("No open transactions");
            }
        }
    }

    private static Locator branch(Page page, String sku) {
        return page.locator(".branch").filter(new Locator.FilterOptions().setHasText("sku = " + sku));
    }

    private static void settle(Page page, Locator branch) {
        Locator dialog = page.locator("#action");
        branch.getByText("Mark as settled").click();
        dialog.getByLabel("Reason").fill("shipped manually");
        dialog.getByText("Settle branch").click();
        assertThat(dialog).containsText("The branch was marked as settled.");
        dialog.locator("button").click();
    }

    private static ConfigurableApplicationContext start(PostgresServer database, String mapper) {
        return new SpringApplicationBuilder(Application.class)
                .run(
                        "--spring.config.name=none", // ignores the settings of the samples
                        "--server.port=0",
                        "--spring.http.converters.preferred-json-mapper=" + mapper,
                        "--spring.application.name=orders",
                        "--spring.datasource.url=" + database.jdbcUrl(),
                        "--spring.datasource.username=" + database.username(),
                        FormLogin.PASSWORD_ARGUMENT,
                        "--distlock.store=memory",
                        "--distlock.initialize-schema=always",
                        "--distlock.txn.recovery.interval=1s",
                        "--distlock.txn.completion-timeout=1s",
                        "--distlock.txn.shutdown-timeout=1s",
                        "--management.endpoints.web.exposure.include=transactions,distlock",
                        "--management.endpoint.transactions.show-values=always",
                        "--management.endpoint.transactions.access=unrestricted");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Orders.class, Stock.class})
    static class Application {}

    static class Orders {

        private final Stock stock;

        Orders(Stock stock) {
            this.stock = stock;
        }

        @DistributedTransaction(timeout = "2m")
        public void place() {
            stock.reserve(MARKUP);
            stock.reserve("chair");
        }
    }

    @TccParticipant("stock")
    static class Stock {

        @Try
        public void reserve(String sku) {}

        @Confirm
        public void ship(String sku) {
            throw new IllegalStateException("Unknown product " + sku);
        }

        @Cancel
        public void release(String sku) {}
    }
}
