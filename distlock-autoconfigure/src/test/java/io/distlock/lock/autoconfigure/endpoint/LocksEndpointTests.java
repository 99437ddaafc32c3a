package io.distlock.lock.autoconfigure.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnBusy;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.autoconfigure.leader.LeaderElectors;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.engine.LockEngineOptions;
import io.distlock.lock.leader.LeaderElector;
import io.distlock.lock.spi.LockStore;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringUtils;
import org.springframework.web.client.RestClient;

/** Through HTTP, as operators meet it. */
class LocksEndpointTests {

    private static ConfigurableApplicationContext application;
    private static RestClient http;
    private static LockManager locks;

    @BeforeAll
    static void start() {
        application = new SpringApplicationBuilder(Application.class)
                .run(
                        "--server.port=0",
                        "--spring.application.name=orders",
                        "--spring.main.banner-mode=off",
                        "--spring.mvc.problemdetails.enabled=true",
                        "--distlock.store=memory",
                        "--distlock.leader.reports.lease-time=10s",
                        "--management.endpoints.web.exposure.include=locks",
                        "--management.endpoint.locks.access=unrestricted");
        http = RestClient.builder()
                .defaultStatusHandler(status -> true, (request, response) -> {})
                .build();
        locks = application.getBean(LockManager.class);
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @AfterEach
    void forget() {
        application.getBean(Application.class).audited = null;
    }

    @Test
    void locksThatAreSharedSaySo() {
        LockRequest read = LockRequest.of("price", "sku-1").withMode(LockMode.READ);
        try (LockHandle first = locks.acquire(read);
                LockHandle second = locks.acquire(read)) {
            assertThat(first.fencingToken()).isEqualTo(second.fencingToken());
            assertThat(get("")).contains("\"mode\":\"read\"", "\"holders\":2");
            assertThat(get("/price/sku-1")).contains("\"mode\":\"read\"", "\"holders\":1");
        }
    }

    @Test
    void lockThatWasHandedOnShowsItsCurrentHolder() throws Exception {
        LockRequest request = LockRequest.of("report", "daily").withWaitTime(Duration.ofMinutes(2));
        LockHandle first = locks.acquire(request);
        CompletableFuture<LockHandle> next = locks.acquireAsync(request).toCompletableFuture();
        await().until(() -> get("/report/daily").contains("\"localWaiters\":1"));
        assertThat(get("/report/daily")).contains("\"longestWait\"");
        first.close();

        try (LockHandle second = next.get()) {
            assertThat(get("/report/daily")).contains("\"heldHere\":true", "\"token\":" + second.fencingToken());
            assertThat(get("?scope=cluster&filter=report")).contains("\"token\":" + second.fencingToken());
            assertThat(releaseReport(first.fencingToken())).contains("not-held");
            assertThat(second.isValid()).isTrue();

            assertThat(releaseReport(second.fencingToken())).contains("released");
            await().until(() -> !second.isValid());
        }
    }

    private static String releaseReport(long token) {
        String port = application.getEnvironment().getRequiredProperty("local.server.port");
        return String.valueOf(http.delete()
                .uri("http://localhost:" + port + "/actuator/locks/report/daily?reason=stuck&token=" + token)
                .retrieve()
                .body(String.class));
    }

    @Test
    void severalLocksOfOneCallAreShownOneByOne() {
        try (LockHandle lock = locks.acquire(LockRequest.keys("basket", "a", "b"))) {
            assertThat(lock.keys()).hasSize(2);
            assertThat(get("")).contains("\"key\":\"a\"", "\"key\":\"b\"");
        }
    }

    @Test
    void localListIsCutAtItsLimitAndSaysSo() {
        try (LockHandle lock = locks.acquire(LockRequest.keys("shelf", "a", "b", "c"))) {
            assertThat(get("?filter=shelf&limit=1"))
                    .containsOnlyOnce("\"name\":\"shelf\"")
                    .contains("\"partial\":true");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&limit=0", "&limit=-1", "&limit=101", "&limit=5000"})
    void localListIsCompleteWithoutASmallerPositiveLimit(String limit) {
        List<LockHandle> held = IntStream.range(0, 101)
                .mapToObj(key -> locks.acquire(LockRequest.of("shelf", key)))
                .toList();
        try {
            String json = get("?filter=shelf" + limit);

            assertThat(StringUtils.countOccurrencesOf(json, "\"name\":\"shelf\""))
                    .isEqualTo(101);
            assertThat(json).doesNotContain("partial");
        } finally {
            held.forEach(LockHandle::close);
        }
    }

    @Test
    void localListShowsHolderAndLease() {
        try (LockHandle lock = locks.acquire(LockRequest.of("stock", "sku-1"))) {
            String json = get("");

            assertThat(json)
                    .contains("\"store\":\"memory\"", "\"name\":\"stock\"", "\"key\":\"sku-1\"", "\"state\":\"held\"")
                    .contains("\"token\":" + lock.fencingToken())
                    .contains("\"thread\":\"" + Thread.currentThread().getName() + "\"")
                    .containsPattern("\"since\":\"\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z\"")
                    .containsPattern("\"leaseLeft\":\"PT[0-9.]+S\"")
                    .contains("\"holder\":\"orders@")
                    .contains("\"mode\":\"exclusive\"", "\"holders\":1")
                    .doesNotContain("grant", "owner");
        }
    }

    @Test
    void reportOnThisProcessNamesItAndItsStores() {
        assertThat(get("")).contains("\"process\":\"orders@", "\"stores\":[\"memory\"]");
    }

    @Test
    void lastGrantsAreRemembered() {
        LockHandle first = locks.acquire(LockRequest.of("till", "1"));
        first.close();
        try (LockHandle second = locks.acquire(LockRequest.of("till", "1"));
                LockHandle other = locks.acquire(LockRequest.of("till", "2"))) {
            String json = get("?scope=recent&lock=till/1");

            assertThat(json)
                    .containsSubsequence(
                            "\"path\":\"till/1\"",
                            "\"token\":" + first.fencingToken(),
                            "\"held\":\"PT",
                            "\"token\":" + second.fencingToken())
                    .doesNotContain("\"token\":" + other.fencingToken());
        }
    }

    @Test
    void leadersAreShownWithTheLockThatTellsWhoLeads() {
        LeaderElector elector = application.getBean(LeaderElectors.class).all().get("reports");
        Awaitility.await().atMost(TestTimeout.LIMIT).until(elector::isLeader);

        assertThat(get(""))
                .contains("\"leaders\":[{\"name\":\"reports\",\"path\":\"leader/reports\",\"leading\":true,\"token\":");
        assertThat(get("/leader/reports")).contains("\"holder\":\"orders@");
    }

    @Test
    void jobsAreShownWithTheirLastRunHere() {
        application.getBean(Jobs.class).clean();

        assertThat(get(""))
                .contains(
                        "{\"method\":\"Jobs.clean\",\"lock\":\"cleaning\",\"path\":\"cleaning\",\"last\":{\"process\":\"orders@");
    }

    @Test
    void jobThatAnotherProcessDidIsShownWithThatProcess() {
        LockStore store = application.getBean(LockEngines.class).engine("").store();
        LockEngineOptions options = LockEngineOptions.defaults().withProcess("orders@elsewhere:7");
        try (LockEngine other = LockEngine.start(store, options)) {
            LockHandle lock = other.acquire(LockRequest.of("reporting"));
            application.getBean(Jobs.class).report();
            lock.close();

            Awaitility.await()
                    .atMost(TestTimeout.LIMIT)
                    .until(
                            () -> get("").contains(
                                            "\"lock\":\"reporting\",\"path\":\"reporting\",\"last\":{\"process\":\"orders@elsewhere:7\""));
        }
    }

    @Test
    void jobsOfShedLockAreShownWhereTheirLocksAreOurs() {
        assertThat(get(""))
                .contains("{\"method\":\"Jobs.count\",\"lock\":\"shedlock\",\"path\":\"shedlock/counting\"}");
    }

    @Test
    void clusterListIsPaged() {
        try (LockHandle one = locks.acquire(LockRequest.of("paged", "a"));
                LockHandle two = locks.acquire(LockRequest.of("paged", "b"))) {
            String json = get("?scope=cluster&limit=1");

            int local = json.indexOf("\"localLocks\":");
            assertThat(json.substring(0, local))
                    .containsOnlyOnce("\"name\":")
                    .contains("\"nextCursor\":", "\"partial\":true", "\"waiters\":0");
            assertThat(json.substring(local)).contains("paged/a", "paged/b");
        }
    }

    @Test
    void filterMatchesDecodedKeysIgnoringCase() {
        try (LockHandle lock = locks.acquire(LockRequest.keys("mail", "Ann@example.org", "bob@example.org"))) {
            assertThat(get("?scope=cluster&filter=aNN@"))
                    .contains("Ann%40", "\"partial\":false")
                    .doesNotContain("bob%40", "localLocks");
            assertThat(get("?filter=aNN@")).contains("Ann%40").doesNotContain("bob%40");
        }
    }

    @Test
    void keyParameterDistinguishesOnePartFromTwo() {
        LockHandle one = locks.acquire(LockRequest.of("twin", "order:42"));
        try (LockHandle two = locks.acquire(LockRequest.of("twin", "order", "42"))) {
            assertThat(get("/twin?key=order:42")).contains("\"key\":\"order:42\"");
            assertThat(delete("/twin?key=order%253A42&reason=test&token=" + one.fencingToken())
                            .getBody())
                    .contains("\"key\":\"order%3A42\"", "\"outcome\":\"released\"");
            assertThat(two.isValid()).isTrue();
        }
    }

    @Test
    void listedKeyIsFoundWithoutEncodingItAgain() {
        try (LockHandle lock = locks.acquire(LockRequest.of("seat", "hall 2", "B"))) {
            assertThat(get("/seat?key=hall%202:B")).contains("\"key\":\"hall%202:B\"");
        }
    }

    @Test
    void lockWithSlashInItsKeyIsFound() {
        try (LockHandle lock = locks.acquire(LockRequest.of("file", "etc/hosts"))) {
            assertThat(get("/file/etc/hosts")).contains("\"key\":\"etc%2Fhosts\"", "\"token\":" + lock.fencingToken());
        }
    }

    @Test
    void lockWithTwoPartsIsFoundAsListingsShowIt() {
        try (LockHandle lock = locks.acquire(LockRequest.of("seat", "hall 1", "A"))) {
            assertThat(get("/seat/hall%25201:A")).contains("\"key\":\"hall%201:A\"");
        }
    }

    @Test
    void lockWithoutKeyIsFound() {
        try (LockHandle lock = locks.acquire(LockRequest.of("nightly"))) {
            assertThat(get("/nightly")).contains("\"name\":\"nightly\"", "\"key\":\"\"");
        }
    }

    @Test
    void freeLockIsNotFound() {
        assertThat(status("/stock/none")).isEqualTo(HttpStatus.NOT_FOUND);
    }

    @Test
    void wrongArgumentsAreBadRequests() {
        assertThat(status("?scope=world")).isEqualTo(HttpStatus.BAD_REQUEST);
        assertThat(status("?scope=cluster&limit=0")).isEqualTo(HttpStatus.BAD_REQUEST);
        assertThat(status("?scope=cluster&store=etcd")).isEqualTo(HttpStatus.BAD_REQUEST);
        assertThat(status("/stock/a?key=b")).isEqualTo(HttpStatus.BAD_REQUEST);
        assertThat(status("/Stock/a")).isEqualTo(HttpStatus.BAD_REQUEST);
    }

    @Test
    void forcedReleaseEvictsTheHolderAndIsAudited() {
        LockHandle lock = locks.acquire(LockRequest.of("stuck", "a/b"));

        ResponseEntity<String> response = delete("/stuck/a/b?token=" + lock.fencingToken() + "&reason=pod+hangs");

        assertThat(response.getStatusCode()).isEqualTo(HttpStatus.OK);
        assertThat(response.getBody()).contains("\"outcome\":\"released\"", "\"reason\":\"pod hangs\"");
        Awaitility.await().atMost(TestTimeout.LIMIT).until(() -> !lock.isValid());
        AuditApplicationEvent audited = application.getBean(Application.class).audited;
        assertThat(audited.getAuditEvent().getType()).isEqualTo("DISTLOCK_FORCED_RELEASE");
        assertThat(audited.getAuditEvent().getData())
                .containsEntry("reason", "pod hangs")
                .containsEntry("token", lock.fencingToken());
    }

    @Test
    void forcedReleaseWithAnotherTokenIsAConflict() {
        try (LockHandle lock = locks.acquire(LockRequest.of("kept"))) {
            ResponseEntity<String> response = delete("/kept?token=1&reason=test");

            assertThat(response.getStatusCode()).isEqualTo(HttpStatus.CONFLICT);
            assertThat(lock.isValid()).isTrue();
        }
    }

    @Test
    void forcedReleaseOfAFreeLockIsNotFound() {
        assertThat(delete("/free?token=1&reason=test").getStatusCode()).isEqualTo(HttpStatus.NOT_FOUND);
    }

    @Test
    void forcedReleaseNeedsTokenAndReason() {
        assertThat(delete("/kept?token=1").getStatusCode()).isEqualTo(HttpStatus.BAD_REQUEST);
        assertThat(delete("/kept?token=1&reason=+").getStatusCode()).isEqualTo(HttpStatus.BAD_REQUEST);
        assertThat(delete("/kept?reason=test").getStatusCode()).isEqualTo(HttpStatus.BAD_REQUEST);
    }

    @Test
    void forcedReleaseWithAWordForATokenSaysWhatTheTokenIs() {
        ResponseEntity<String> response = delete("/kept?token=TOKEN&reason=test");

        assertThat(response.getStatusCode()).isEqualTo(HttpStatus.BAD_REQUEST);
        assertThat(response.getBody()).contains("token must be the number");
    }

    private static String get(String path) {
        return http.get().uri(uri(path)).retrieve().body(String.class);
    }

    private static HttpStatus status(String path) {
        return (HttpStatus)
                http.get().uri(uri(path)).retrieve().toBodilessEntity().getStatusCode();
    }

    private static ResponseEntity<String> delete(String path) {
        return http.delete().uri(uri(path)).retrieve().toEntity(String.class);
    }

    private static URI uri(String path) {
        return URI.create("http://localhost:" + application.getEnvironment().getProperty("local.server.port")
                + "/actuator/locks" + path);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    static class Application {
        private volatile AuditApplicationEvent audited;

        @Bean
        Jobs jobs() {
            return new Jobs();
        }

        @EventListener
        void on(AuditApplicationEvent event) {
            audited = event;
        }
    }

    static class Jobs {

        @DistributedLock("cleaning")
        @Scheduled(initialDelay = 1, fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        public void clean() {}

        @DistributedLock(name = "reporting", onBusy = OnBusy.SKIP, waitTime = "0s")
        @Scheduled(initialDelay = 1, fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        public void report() {}

        @SchedulerLock(name = "counting")
        @Scheduled(initialDelay = 1, fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        public void count() {}
    }
}
