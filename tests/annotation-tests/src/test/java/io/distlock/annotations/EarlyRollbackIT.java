package io.distlock.annotations;

import static io.distlock.annotations.Attempts.failingAfter;
import static io.distlock.annotations.Attempts.inTurn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.TransactionCoordinator;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** After a failed attempt, called services roll back their SQL without waiting for the next attempt or the fallback. */
@Tag("database")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EarlyRollbackIT {

    private static final List<Class<?>> BEANS = List.of(
            RetriedOrders.class, RetriedOrders.Recovering.class, RetriedOrders.BetweenAttempts.class, Faults.class);

    private final Servers servers = new Servers("shop", "lenient");
    private final Service shop =
            servers.start("shop", Mode.JOINED, BEANS, "distlock.txn.completion-timeout=" + TestTimeout.LIMIT);
    private final Service lenient = servers.start(
            "lenient",
            Mode.JOINED,
            BEANS,
            "distlock.diagnostics.warn=txn.lost-write",
            "distlock.txn.completion-timeout=200ms");
    private final RetriedOrders orders = shop.bean(RetriedOrders.class);
    private String id = "";

    @BeforeEach
    void reset() {
        id = UUID.randomUUID().toString();
        servers.problems().clear();
    }

    @AfterEach
    void threadIsClean() {
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
        assertThat(shop.bean(TransactionCoordinator.class).current()).isEmpty();
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    @Test
    void pauseBeforeARetryFreesTheRowsOfCalledServices() {
        servers.ledger().openAccount(id);
        Runnable call = () -> shop.call(servers.ledger(), () -> servers.ledger().deposit(id));

        orders.withAdvice(inTurn(failingAfter(call), call), inTurn(() -> {}, () -> awaitUnlocked(servers.ledger())));

        assertThat(servers.ledger().jdbc().queryForList("SELECT balance FROM account WHERE id = ?", Integer.class, id))
                .containsExactly(1);
        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void springRetryOnTheClassFreesTheRowsOfIndirectlyCalledServicesToo() {
        servers.ledger().openAccount(id);
        lenient.openAccount(id);
        Runnable call = () -> shop.call(
                servers.ledger(),
                () -> servers.ledger().deposit(id) + servers.ledger().call(lenient, () -> lenient.deposit(id)));

        assertThat(shop.bean(RetriedOrders.Recovering.class).place(failingAfter(call), () -> {
                    awaitUnlocked(servers.ledger());
                    awaitUnlocked(lenient);
                }))
                .isEqualTo("fallback");
    }

    @Test
    void pauseFreesTheRowsOfAServiceWithJpa() {
        servers.ledger().openAccount(id);
        Runnable call = () -> shop.call(servers.ledger(), () -> servers.ledger()
                .bean(TransactionTemplate.class)
                .execute(status ->
                        "was " + servers.ledger().bean(EntityManager.class).find(Account.class, id).balance++));

        assertThat(orders.withFallback(failingAfter(call), () -> awaitUnlocked(servers.ledger())))
                .isEqualTo("fallback");
    }

    @Test
    void fallbackCanStillCallAServiceWhoseRowsAreFree() {
        servers.ledger().openAccount(id);
        Runnable call = () -> shop.call(servers.ledger(), () -> servers.ledger().deposit(id));

        assertThat(orders.withFallback(failingAfter(call), () -> {
                    awaitUnlocked(servers.ledger());
                    call.run();
                    Work.STEP.run(servers, shop, id);
                }))
                .isEqualTo("fallback");

        assertThat(Work.STEP.stored(servers, shop, id)).isZero();
        assertThat(servers.problems()).containsExactly(TransactionProblem.WRITE_AFTER_ROLLBACK.id());
    }

    /** The rollback of a later call shows that those of the attempt have been sent. */
    @ParameterizedTest
    @EnumSource(names = {"STEP", "MESSAGE"})
    void sqlBesideOtherWorkStaysPreparedForTheFallback(Work work) {
        servers.ledger().openAccount(id);
        lenient.openAccount(id);
        Runnable calls = () -> {
            shop.call(servers.ledger(), () -> {
                work.run(servers, servers.ledger(), id);
                return servers.ledger().deposit(id);
            });
            shop.call(lenient, () -> lenient.deposit(id));
        };

        assertThat(orders.withFallback(failingAfter(calls), () -> {
                    awaitUnlocked(lenient);
                    assertThat(isLocked(servers.ledger())).isTrue();
                }))
                .isEqualTo("fallback");
    }

    @Test
    void methodWithoutARetryKeepsItsCallsPreparedForTheFallback() {
        servers.ledger().openAccount(id);
        Runnable call = () -> shop.call(servers.ledger(), () -> servers.ledger().deposit(id));
        Runnable fallback = () -> {
            shop.call(servers.ledger(), () -> "available");
            assertThat(isLocked(servers.ledger())).isTrue();
        };

        assertThat(orders.failLater(failingAfter(call), fallback).join()).isEqualTo("fallback");
    }

    /** The transaction must still be running, because its timeout would also free the row. */
    private void awaitUnlocked(Service service) {
        await().atMost(TestTimeout.LIMIT).until(() -> !isLocked(service));
        assertThat(shop.transaction().remaining()).isPositive();
    }

    /** Checks on a thread without a transaction. */
    private boolean isLocked(Service service) {
        Runnable lock = () -> service.jdbc().queryForList("SELECT id FROM account WHERE id = ? FOR UPDATE NOWAIT", id);
        return CompletableFuture.supplyAsync(() -> catchThrowable(lock::run) instanceof DataAccessException)
                .join();
    }
}
