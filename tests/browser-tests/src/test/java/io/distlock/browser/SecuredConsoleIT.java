package io.distlock.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.engine.LockEngineOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The console behind Spring Security's defaults (form login, CSRF, firewall), with locks in Redis. */
class SecuredConsoleIT {

    private static final Pattern STORE_LISTING = Pattern.compile("scope=cluster");

    private static Chromium chromium;
    private static RedisServer redis;
    private static ConfigurableApplicationContext application;
    private static LockManager thisProcess;
    private static LockEngine otherProcess;

    private final List<LockHandle> held = new ArrayList<>();
    private final List<String> scriptErrors = new ArrayList<>();
    private Page page;

    @BeforeAll
    static void start() {
        redis = RedisServer.start();
        application = new SpringApplicationBuilder(Application.class)
                .run(
                        "--spring.config.name=none", // ignores the settings of the samples
                        "--server.port=0",
                        "--spring.application.name=orders",
                        FormLogin.PASSWORD_ARGUMENT,
                        "--spring.data.redis.host=" + redis.host(),
                        "--spring.data.redis.port=" + redis.port(),
                        "--distlock.store=redis",
                        "--distlock.redis.command-timeout=30s",
                        "--distlock.txn.enabled=false",
                        "--management.endpoints.web.exposure.include=locks,distlock",
                        "--management.endpoint.locks.access=unrestricted");
        thisProcess = application.getBean(LockManager.class);
        otherProcess = LockEngine.start(
                application.getBean(LockEngines.class).engine("").store(),
                LockEngineOptions.defaults().withProcess("orders@elsewhere:7"));
        chromium = new Chromium();
        PlaywrightAssertions.setDefaultAssertionTimeout((double) TestTimeout.LIMIT.toMillis());
    }

    @AfterAll
    static void stop() {
        chromium.close();
        otherProcess.close();
        application.close();
        redis.close();
    }

    @BeforeEach
    void logIn() {
        page = chromium.browser().newPage();
        page.setDefaultTimeout((double) TestTimeout.LIMIT.toMillis());
        page.onPageError(scriptErrors::add);
        FormLogin.logIn(page, application);
    }

    @AfterEach
    void cleanUp() {
        page.close();
        held.forEach(LockHandle::close);
        redis.command("FLUSHALL");
        assertThat(scriptErrors).isEmpty();
    }

    @Test
    void lockWithAnyKeyIsOpenedAndReleased() {
        for (String key : List.of("order:42", "..", "/files/a b+c;%41,订单@<b>.pdf?x&y#z", "k".repeat(700))) {
            LockHandle lock = thisProcess.acquire(LockRequest.of("file", key));
            open("locks");

            page.locator("tbody a").click();
            assertThat(page.locator("#detail")).containsText("Held by");
            page.locator("#detail .actions button").click();
            page.getByLabel("Reason").fill("100% stuck; see ticket");
            page.locator("#action .danger").click();

            assertThat(page.getByText("The lock was released.")).isVisible();
            await().atMost(TestTimeout.LIMIT).until(() -> !lock.isValid());
        }
    }

    @Test
    void releaseThatWasConfirmedUnderANewHolderIsRefused() throws Exception {
        LockRequest request = LockRequest.of("report", "daily").withWaitTime(TestTimeout.LIMIT);
        LockHandle first = thisProcess.acquire(request);
        CompletableFuture<LockHandle> next = thisProcess.acquireAsync(request).toCompletableFuture();
        open("locks");
        assertThat(page.locator("tbody tr")).containsText(Pattern.compile("1 call.*in this process, for up to"));
        openRelease();

        first.close();
        LockHandle second = next.get();
        held.add(second);
        page.locator("#action .danger").click();

        assertThat(page.locator("#action")).containsText("its holder has changed");
        assertThat(second.isValid()).isTrue();
    }

    @Test
    void lockOfAnotherProcessPromisesOnlyWhatIsKnown() {
        hold(otherProcess, "report", "daily", 300);
        open("locks");
        assertThat(page.locator("h1")).hasText("1 lock, no known waiters");
        assertThat(page.locator("td[data-label='Held by'] .thread")).isEmpty();

        openRelease();

        assertThat(page.locator("#action")).containsText("unknown whether other calls");
        assertThat(page.locator("#action")).containsText("whichever thread of that process");
        page.locator("#action .danger").click();
        assertThat(page.getByText("The lock was released.")).isVisible();
    }

    @Test
    void releaseWithoutAResponseHasAnUnknownOutcome() {
        hold(otherProcess, "report", "daily", 300);
        open("locks");
        openRelease();

        page.route(Pattern.compile("/actuator/locks"), Route::abort);
        page.locator("#action .danger").click();

        assertThat(page.locator("#action")).containsText("The outcome is unknown");
        assertThat(page.locator("#detail")).containsText("The application is not responding");
    }

    @Test
    void lockWithMostWaitingCallsComesFirst() {
        listingReturns(
                """
                {"locks":[{"store":"redis","name":"near","key":"","path":"near","waiters":2},
                {"store":"redis","name":"far","key":"","path":"far","waiters":1,"localWaiters":20,"longestWait":"PT4S"}]}""");

        open("locks");

        assertThat(page.locator("h1")).hasText("20 calls waiting for far");
    }

    @Test
    void viewOfThisProcessReportsAnUnavailableStore() {
        page.route(
                Pattern.compile("/actuator/locks/distlock-console"),
                route -> route.fulfill(new Route.FulfillOptions().setStatus(503)));
        open("locks");

        page.getByText("This process", new Page.GetByTextOptions().setExact(true))
                .click();

        assertThat(page.locator("#status")).hasText("Store unavailable");
        assertThat(page.locator(".notice")).containsText("Locks cannot be acquired");
    }

    @Test
    void buttonForMoreRowsKeepsItsFocusAcrossRefreshes() {
        for (int i = 0; i < 110; i++) {
            hold(otherProcess, "stock", "sku-" + i, 300);
        }
        open("locks");
        page.locator(".more button").focus();

        page.waitForResponse(STORE_LISTING, () -> {});
        page.waitForResponse(STORE_LISTING, () -> {});
        page.keyboard().press("Enter");

        assertThat(page.locator("tbody tr")).hasCount(110);
    }

    @Test
    void malformedLinkSaysSoAndStaysClosed() {
        open("locks");
        page.evaluate("location.hash = 'locks/%E0/x'");
        assertThat(page.locator("#detail")).containsText("The link is malformed");

        page.locator("#detail .close").click();
        page.waitForURL(Pattern.compile("#locks$"));
        page.goBack();

        assertThat(page.url()).doesNotContain("%E0");
    }

    private void openRelease() {
        page.locator("tbody a").click();
        page.locator("#detail .actions button").click();
        page.getByLabel("Reason").fill("stuck");
    }

    @Test
    void jobWithAnEncodedKeyShowsItsHolder() {
        application.getBean(Jobs.class).report();
        hold(otherProcess, "report", "eu/west", 300);

        open("leaders");

        assertThat(page.locator("td[data-label=Now]")).containsText("orders@elsewhere:7");
    }

    @Test
    void locksAreFoundAmongHalfAMillionOtherKeys() {
        for (int batch = 0; batch < 50; batch++) {
            redis.command("EVAL", "for i=1,10000 do redis.call('SET','cache:" + batch + ":'..i,1) end return 1", "0");
        }
        for (int i = 0; i < 11; i++) {
            hold(otherProcess, "stock", "sku-" + i, 300);
        }

        open("locks");

        assertThat(page.locator("tbody tr")).hasCount(11);
    }

    @Test
    void filterSearchesBeyondTheFirstPage() {
        for (int i = 0; i < 1500; i++) {
            hold(otherProcess, "stock", (i % 50 == 0 ? "Rare item " : "sku-") + i, 300);
        }
        open("locks");

        page.locator("#filter").fill("rare ITEM");

        assertThat(page.locator("tbody tr")).hasCount(30);
    }

    @Test
    void partialListSaysSoAndIncludesTheLocksOfThisProcess() {
        listingReturns("{\"locks\":[],\"nextCursor\":\"1@a\",\"partial\":true}");
        open("locks");
        assertThat(page.locator(".empty h2")).hasText("The list is incomplete");

        hold(thisProcess, "stock", "mine", 300);

        assertThat(page.locator("tbody tr")).containsText("mine");
        assertThat(page.locator("h1")).hasText("At least 1 lock");
        page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "images", "partial.png")));
    }

    @Test
    void shortLeaseIsNotJudgedByALongerOneOfTheSameName() {
        hold(otherProcess, "export", "big", 3000);
        open("locks");
        assertThat(page.locator("tbody tr")).hasCount(1);

        hold(otherProcess, "export", "small", 300);

        // leases are judged over several refreshes
        page.waitForResponse(STORE_LISTING, () -> {});
        page.waitForResponse(STORE_LISTING, () -> {});
        hold(otherProcess, "marker", "last", 300);
        assertThat(page.locator("tbody tr")).hasCount(3);
        assertThat(page.locator("tbody .low").count()).isZero();
    }

    @Test
    void leaseThatRunsDownIsMarked() {
        String listing =
                """
                {"locks":[{"store":"redis","name":"export","key":"a","path":"export/a","holder":"orders@gone:1 main",
                "since":"2020-01-01T00:00:00Z","token":7,"leaseLeft":"%s","waiters":1}]}""";
        listingReturns(listing.formatted("PT3S"));
        open("locks");
        assertThat(page.locator("tbody tr")).hasCount(1);

        listingReturns(listing.formatted("PT1S"));

        assertThat(page.locator("tbody .low")).containsText("not renewed");
    }

    @Test
    void headlineAgesWithItsRowBetweenRefreshes() {
        Instant since = Instant.parse("2020-01-01T00:00:00Z");
        page.clock().setFixedTime(since.plusSeconds(7).toEpochMilli());
        String listing =
                """
                {"locks":[{"store":"redis","name":"export","key":"a","path":"export/a","holder":"orders@other:1 main",
                "since":"%s","token":7,"waiters":1}]}"""
                        .formatted(since);
        // Later refreshes get no response, and no response has a Date header that would adjust the console's clock.
        AtomicBoolean isFirst = new AtomicBoolean(true);
        page.route(Pattern.compile("/actuator/locks"), route -> {
            if (isFirst.get()) {
                isFirst.set(!STORE_LISTING.matcher(route.request().url()).find());
                route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody(listing));
            }
        });
        open("locks");
        assertThat(page.locator(".subline")).containsText("for 7 s");

        page.clock().setFixedTime(since.plusSeconds(11).toEpochMilli());

        assertThat(page.locator("tbody tr")).containsText("11 s ago");
        assertThat(page.locator(".subline").textContent()).contains("for 11 s");
    }

    private void hold(LockManager process, String name, String key, int leaseSeconds) {
        held.add(process.acquire(LockRequest.of(name, key).withLeaseTime(Duration.ofSeconds(leaseSeconds))));
    }

    private void listingReturns(String json) {
        page.route(
                STORE_LISTING,
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody(json)));
    }

    private void open(String view) {
        page.navigate("about:blank");
        page.navigate(FormLogin.addressOf(application) + "/actuator/distlock#" + view);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @EnableScheduling
    @Import(Jobs.class)
    static class Application {}

    static class Jobs {

        @DistributedLock(name = "report", key = "'eu/west'")
        @Scheduled(initialDelay = 1, fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        public void report() {}
    }
}
