package io.distlock.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

/** A running {@link Application}. */
record Service(ConfigurableApplicationContext context) {

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    JdbcTemplate jdbc() {
        return bean(JdbcTemplate.class);
    }

    /** Returns the transaction of the current thread. */
    Transaction transaction() {
        return bean(TransactionCoordinator.class).current().orElseThrow();
    }

    /** Lets a handler of another service run the code, through HTTP. */
    String call(Service target, Supplier<String> code) {
        String id = target.bean(Application.Handler.class).register(code);
        String port = target.context().getEnvironment().getRequiredProperty("server.port");
        return Objects.requireNonNull(bean(RestClient.class)
                .post()
                .uri("http://127.0.0.1:" + port + "/run/{id}", id)
                .retrieve()
                .body(String.class));
    }

    String insert(String id) {
        bean(Application.Entries.class).insert(id);
        return "inserted";
    }

    int rows(String id) {
        return jdbc().queryForList("SELECT id FROM entry WHERE id = ?", id).size();
    }

    void openAccount(String id) {
        jdbc().update("INSERT INTO account VALUES (?, 0, 0)", id);
    }

    String deposit(String id) {
        return "rows: " + jdbc().update("UPDATE account SET balance = balance + 1 WHERE id = ?", id);
    }

    /** Waits until all steps are confirmed or cancelled, and all messages are delivered or discarded. */
    void awaitBranches() {
        await().atMost(TestTimeout.LIMIT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .untilAsserted(() -> assertThat(jdbc().queryForList(
                                        "SELECT participant, state FROM distlock_txn_branch WHERE state NOT IN ('CONFIRMED', 'CANCELLED', 'REFUSED')"
                                                + " UNION ALL SELECT participant, 'SENDING' FROM distlock_txn_message"))
                        .isEmpty());
    }
}
