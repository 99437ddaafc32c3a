package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

/** Counts the requests, statements and threads of a call to a TCC service. */
class CallCostIT {

    private static final int CALLS = 100;

    private static Services services;
    private static CallClients clients;

    @BeforeAll
    static void start() throws Exception {
        services = new Services("shop", "depot");
        String[] properties = {"distlock.txn.participants.threads=2", "distlock.txn.recovery.interval=1h"};
        services.start("depot", WebApplicationType.SERVLET, properties);
        services.start("shop", WebApplicationType.SERVLET, properties);
        clients = services.pod("shop").bean(CallClients.class);
    }

    @AfterAll
    static void stop() {
        services.close();
    }

    @Test
    void callCostsTwoRequestsAndFourStatementsOnTheBranchTable() throws Exception {
        JdbcTemplate jdbc = services.pod("depot").bean(JdbcTemplate.class);
        services.reset();
        jdbc.execute("SET QUERY_STATISTICS TRUE");

        services.transact(() -> clients.work("depot", "counted"));

        assertThat(services.address("depot").messages).hasSize(2);
        assertThat(jdbc.queryForObject(
                        "SELECT sum(execution_count) FROM information_schema.query_statistics"
                                + " WHERE sql_statement LIKE '%distlock_txn_branch%transaction_id%'",
                        Integer.class))
                .isEqualTo(4);
    }

    @Test
    void restClientStartsNoThreadPerRequest() throws Exception {
        RestClient client = services.pod("shop").bean(RestClient.Builder.class).build();

        assertFewThreads(() -> client.post()
                .uri(clients.url("depot") + "/body")
                .body(Map.of("entry", "threads"))
                .retrieve()
                .body(String.class));
    }

    @Test
    void webClientStartsNoThreadPerRequest() throws Exception {
        var client = clients.webClient();

        assertFewThreads(() -> client.post()
                .uri(clients.url("depot") + "/work/threads")
                .retrieve()
                .bodyToMono(String.class)
                .block());
    }

    /** The JDK starts a thread per response only if the common pool is this small. Pools may still grow after the first call. */
    private static void assertFewThreads(Callable<?> call) throws Exception {
        assertThat(ForkJoinPool.getCommonPoolParallelism())
                .as("the common pool's parallelism; set -Djava.util.concurrent.ForkJoinPool.common.parallelism=1")
                .isOne();
        services.transact(call);
        long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();

        for (int i = 0; i < CALLS; i++) {
            services.transact(call);
        }

        assertThat(ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before)
                .isLessThan(CALLS / 2);
    }
}
