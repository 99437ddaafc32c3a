package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.microservices.Cluster;
import io.distlock.txn.remote.RemoteHeaders;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service stops while one of its calls is undecided and has a callback. */
@ExtendWith(OutputCaptureExtension.class)
class ShutdownIT {

    /** Both waits have the same timeout and timer, so their warnings appear in the order in which they began. */
    @Test
    void waitForPreparedBranchesBeginsBeforeTheWaitForCallbacksBlocks(CapturedOutput output) {
        try (Cluster cluster = Cluster.joining()) {
            cluster.jdbc("stock").sql("CREATE TABLE calls (id INT)").update();
            ConfigurableApplicationContext stock =
                    cluster.start("stock", Stock.class, "distlock.txn.shutdown-timeout=1s");
            ConfigurableApplicationContext order = cluster.start(
                    "order",
                    Order.class,
                    "distlock.txn.completion-timeout=100ms",
                    "distlock.txn.shutdown-timeout=100ms",
                    "distlock.txn.http.targets.stock.url=" + Cluster.address(stock));

            assertThatIllegalStateException()
                    .isThrownBy(() -> Cluster.inTransaction(order, () -> {
                        OutgoingBranch call = order.getBean(ServiceBranches.class)
                                .open("stock", "POST /calls", false)
                                .orElseThrow();
                        RestClient.create()
                                .post()
                                .uri(Cluster.address(stock) + "/calls")
                                .header(RemoteHeaders.CONTEXT, call.context())
                                .retrieve()
                                .toBodilessEntity();
                        stock.close();
                        throw new IllegalStateException("abandoned");
                    }))
                    .withMessage("abandoned");

            assertThat(output)
                    .containsSubsequence(
                            "Stopping while branches of incoming calls", "Stopping while 1 incoming calls");
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    static class Order {}

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @RestController
    static class Stock {

        private final JdbcClient jdbc;

        Stock(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/calls")
        @Transactional
        public void record() {
            jdbc.sql("INSERT INTO calls VALUES (1)").update();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {}
            });
        }
    }
}
