package io.distlock.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.distlock.devservers.TestTimeout;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** The console of a called service whose initiator is down. The endpoint's response is stubbed; {@code InitiatorOutageIT} tests the real one. */
class WaitingBranchIT {

    private static final String ID = "00000000000000a1-00000000000000b2-1";
    private static final String TRANSACTION =
            """
            {"id": "%s", "log": "default", "state": "in-doubt",
             "branches": [{"branch": "1.7.1", "participant": "stock:dataSource", "state": "in-doubt", "preparedFor": "PT2M",
                           "database": "stock:dataSource", "handler": "POST /deduct"}],
             "waitingFor": {"service": "order", "advice": "Start an instance of it."}}"""
                    .formatted(ID);

    @Test
    void firstLineNamesTheServiceAndNoRestartIsAdvised() {
        PlaywrightAssertions.setDefaultAssertionTimeout((double) TestTimeout.LIMIT.toMillis());
        try (Chromium chromium = new Chromium();
                ConfigurableApplicationContext application = start()) {
            Page page = chromium.browser().newPage();
            page.setDefaultTimeout((double) TestTimeout.LIMIT.toMillis());
            page.route(Pattern.compile("/actuator/transactions"), WaitingBranchIT::respond);
            FormLogin.logIn(page, application);
            page.navigate(FormLogin.addressOf(application) + "/actuator/distlock#transactions");

            assertThat(page.locator(".subline")).hasText("Waiting for service order. Start an instance of it.");
            page.locator(".transactions a").click();

            Locator details = page.getByRole(AriaRole.DIALOG);
            assertThat(details).containsText("Waiting for service order.");
            assertThat(details.locator(".phases tbody th")).containsText("POST /deduct");
            assertThat(details).not().containsText(Pattern.compile("Resolve|access=unrestricted"));
        }
    }

    @Test
    void opensOnTransactionsThatHoldLocksAndGroupsFailedCalls() {
        String call =
                """
                {"id": "a1-b2-%d", "log": "default", "name": "place", "businessKey": "<b>%1$d</b>", "state": "%s", "age": "PT%1$dS",
                 "branches": [{"branch": "1", "participant": "http:account", "target": "account", "attempts": %1$d,
                               "lastError": "Connection refused in attempt %1$d", "holdsLocks": %s}]}""";
        String body = "{\"transactions\": [%s, %s, %s]}"
                .formatted(
                        call.formatted(9, "rolling-back", null),
                        call.formatted(8, "rolling-back", null),
                        call.formatted(2, "committing", true));
        PlaywrightAssertions.setDefaultAssertionTimeout((double) TestTimeout.LIMIT.toMillis());
        try (Chromium chromium = new Chromium();
                ConfigurableApplicationContext application = start()) {
            Page page = chromium.browser().newPage();
            page.setDefaultTimeout((double) TestTimeout.LIMIT.toMillis());
            page.route(
                    Pattern.compile("/actuator/transactions"),
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("application/json")
                            .setBody(body)));
            FormLogin.logIn(page, application);

            page.navigate(FormLogin.addressOf(application) + "/actuator/distlock");

            assertThat(page.locator("h1")).hasText("1 transaction needs attention");
            Locator names = page.locator(".transactions a");
            assertThat(names).hasText(new String[] {"place · <b>2</b>", "place · <b>9</b>"});
            page.getByText("Show 1 more with this cause").click();
            assertThat(names).hasCount(3);
        }
    }

    @Test
    void unconfirmedDecisionIsNeitherUrgentNorInProgress() {
        String body =
                """
                {"transactions": [{"id": "a1-b2-1", "log": "default", "state": "unconfirmed",
                 "branches": [{"branch": "1.7", "participant": "http:account", "target": "account", "state": "unconfirmed"}],
                 "decision": {"outcome": "commit", "writer": "order:1", "recordedAt": "2020-01-01T00:00:00Z", "heuristics": []}}]}""";
        PlaywrightAssertions.setDefaultAssertionTimeout((double) TestTimeout.LIMIT.toMillis());
        try (Chromium chromium = new Chromium();
                ConfigurableApplicationContext application = start()) {
            Page page = chromium.browser().newPage();
            page.setDefaultTimeout((double) TestTimeout.LIMIT.toMillis());
            page.route(
                    Pattern.compile("/actuator/transactions"),
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("application/json")
                            .setBody(body)));
            FormLogin.logIn(page, application);
            page.navigate(FormLogin.addressOf(application) + "/actuator/distlock#transactions");

            Assertions.assertThat(page.locator(".transactions li").textContent())
                    .contains("Unconfirmed", "without a confirmation from account", "needs no action");
            assertThat(page.locator("h1")).hasText("Transactions");
            assertThat(page.locator("a[aria-current=page]")).hasText(Pattern.compile("^Transactions\\s*0$"));
        }
    }

    @Test
    void outcomeShowsItsDateAndFoldsAllButTheFirstClause() {
        Instant now = Instant.now();
        String body =
                """
                {"transactions": [], "recent": [{"name": "place", "outcome": "rolled-back", "at": "%s", "service": "stock",
                 "handler": "POST /deduct", "cause": "java.lang.IllegalStateException: Sold out; <b>the rest</b>"}]}"""
                        .formatted(now);
        try (Chromium chromium = new Chromium();
                ConfigurableApplicationContext application = start()) {
            Page page = chromium.browser().newPage(new Browser.NewPageOptions().setTimezoneId("UTC"));
            page.setDefaultTimeout((double) TestTimeout.LIMIT.toMillis());
            page.route(
                    Pattern.compile("/actuator/transactions"),
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("application/json")
                            .setBody(body)));
            FormLogin.logIn(page, application);

            page.navigate(FormLogin.addressOf(application) + "/actuator/distlock#transactions");

            Locator outcome = page.locator(".outcomes li");
            Assertions.assertThat(outcome.innerText())
                    .contains(String.valueOf(now.atZone(ZoneOffset.UTC).getYear()))
                    .endsWith("stock, POST /deduct: Sold out");
            outcome.locator("summary").click();
            Assertions.assertThat(outcome.innerText()).endsWith("<b>the rest</b>");
        }
    }

    private static void respond(Route route) {
        String body = route.request().url().contains(ID) ? TRANSACTION : "{\"transactions\": [" + TRANSACTION + "]}";
        route.fulfill(
                new Route.FulfillOptions().setContentType("application/json").setBody(body));
    }

    private static ConfigurableApplicationContext start() {
        return new SpringApplicationBuilder(Application.class)
                .run(
                        "--spring.config.name=none", // ignores the settings of the samples
                        "--server.port=0",
                        "--spring.application.name=stock",
                        "--spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                        FormLogin.PASSWORD_ARGUMENT,
                        "--distlock.store=memory",
                        "--distlock.txn.log.type=memory",
                        "--distlock.txn.log.memory.allowed=true",
                        "--management.endpoints.web.exposure.include=locks,transactions,distlock");
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
