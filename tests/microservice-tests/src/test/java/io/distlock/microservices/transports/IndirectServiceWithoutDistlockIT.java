package io.distlock.microservices.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.microservices.Cluster;
import io.distlock.microservices.ForwardingService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

/** Order calls stock, which calls account. Account has no distlock. */
class IndirectServiceWithoutDistlockIT {

    private static Cluster cluster;
    private static ConfigurableApplicationContext order;

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("order", "stock", "account");
        cluster.start("account", ForwardingService.class, "distlock.txn.enabled=false");
        order = cluster.start("order", ForwardingService.class, "callees=stock", "distlock.txn.shutdown-timeout=100ms");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void initiatorLearnsThatACallWasNotSent() {
        try (ConfigurableApplicationContext stock = startStock(true)) {
            assertThatThrownBy(() -> place("rejected"))
                    .hasStackTraceContaining("Service 'account' does not run distlock");
        }

        assertThat(ForwardingService.ids(cluster, "account")).doesNotContain("rejected");
    }

    @Test
    void initiatorLearnsThatChangesRemain() {
        try (ConfigurableApplicationContext stock = startStock(false)) {
            assertThatThrownBy(() -> place("sent"))
                    .hasStackTraceContaining(
                            "Service 'account' returned 200 without a vote. The changes of this call remain");
        }

        assertThat(ForwardingService.ids(cluster, "account")).contains("sent");
    }

    private static ConfigurableApplicationContext startStock(boolean probe) {
        return cluster.start(
                "stock",
                ForwardingService.class,
                "callees=account",
                "distlock.txn.http.targets.account.probe=" + probe,
                "distlock.txn.shutdown-timeout=100ms");
    }

    private static void place(String id) {
        order.getBean(ForwardingService.Calls.class).place(id);
    }
}
