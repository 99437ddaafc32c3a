package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.microservices.Cluster;
import io.distlock.txn.DistributedTransaction;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A handler whose own timeout is shorter than that of its caller. Only PostgreSQL's connections are cut off. */
class CalledTimeoutIT {

    @Test
    void callerLearnsWhichTimeoutHasCutOffTheConnection() {
        try (Cluster cluster = Cluster.joining("order")) {
            URI stock = Cluster.address(cluster.start("stock", Application.class));
            ConfigurableApplicationContext order =
                    cluster.start("order", Application.class, "distlock.txn.http.targets.stock.url=" + stock);
            RestClient client = order.getBean(RestClient.Builder.class).build();

            assertThatThrownBy(() -> Cluster.inTransaction(
                            order,
                            () -> client.post().uri(stock + "/slow").retrieve().toBodilessEntity()))
                    .hasStackTraceContaining(TransactionProblem.CONNECTION_CUT_OFF.tag())
                    .hasStackTraceContaining("exceeded its timeout of 2000 ms");
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(SlowHandler.class)
    static class Application {}

    @RestController
    static class SlowHandler {

        private final JdbcTemplate jdbc;

        SlowHandler(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/slow")
        @DistributedTransaction(timeout = "2s")
        public void slow() {
            jdbc.execute("CREATE TABLE slow (n INT)");
            try {
                jdbc.execute("SELECT pg_sleep(600)");
            } catch (DataAccessException aborted) {
                jdbc.update("INSERT INTO slow VALUES (1)");
            }
        }
    }
}
