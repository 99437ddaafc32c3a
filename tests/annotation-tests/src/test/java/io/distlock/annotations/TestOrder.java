package io.distlock.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.AdoptingTransaction;
import jakarta.persistence.EntityManager;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.RestClient;

/** The data of one row of the {@link AttemptTable}, and the operations that its attempts combine. */
final class TestOrder {

    final Servers servers;
    final Service shop;
    final RetriedOrders orders;
    final Faults faults;
    final String id = UUID.randomUUID().toString();

    private final CompletableFuture<Boolean> outageEnded = new CompletableFuture<>();
    private final List<Transaction> refused = new ArrayList<>();

    TestOrder(Servers servers, Service shop) {
        this.servers = servers;
        this.shop = shop;
        this.orders = shop.bean(RetriedOrders.class);
        this.faults = shop.bean(Faults.class);
        shop.openAccount(id);
        servers.ledger().openAccount(id);
    }

    /** The result, or the exception with its causes. */
    static String resultOf(Supplier<String> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return e + (e.getCause() == null ? "" : " caused by " + e.getCause());
        }
    }

    /** Lists each kind of work as often as it has taken effect, and then the balance unless it is zero. */
    String stored() {
        outageEnded.complete(true);
        List<String> stored = new ArrayList<>();
        for (Work work : Work.values()) {
            stored.addAll(Collections.nCopies(work.stored(servers, shop, id + work), work.name()));
        }
        if (balance() != 0) {
            stored.add("balance=" + balance());
        }
        return String.join(" ", stored);
    }

    Runnable does(Work... works) {
        return () -> List.of(works).forEach(work -> work.run(servers, shop, id + work));
    }

    Runnable failsAfter(Work... works) {
        return Attempts.failingAfter(does(works));
    }

    Runnable failsOnceAfter(Work... works) {
        return Attempts.inTurn(failsAfter(works), does(works));
    }

    Runnable adds(int amount) {
        return () -> shop.jdbc().update("UPDATE account SET balance = balance + ? WHERE id = ?", amount, id);
    }

    void updateNoRow() {
        shop.jdbc().update("UPDATE account SET balance = 1 WHERE id = 'none'");
    }

    int balance() {
        return Objects.requireNonNull(
                shop.jdbc().queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, id));
    }

    EntityManager entities() {
        return shop.bean(EntityManager.class);
    }

    Account account() {
        return entities().find(Account.class, id);
    }

    Runnable separately(Runnable work) {
        TransactionTemplate template = new TransactionTemplate(shop.bean(PlatformTransactionManager.class));
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return () -> template.executeWithoutResult(status -> work.run());
    }

    /** Runs the controller in an HTTP request, which has an open-in-view session. */
    String inRequest(Supplier<String> controller) {
        return servers.ledger().call(shop, () -> resultOf(controller));
    }

    void depositHereAndInLedger() {
        shop.deposit(id);
        shop.call(servers.ledger(), () -> servers.ledger().deposit(id));
    }

    /** Checks on a thread without a transaction. */
    boolean isLocked(Service service) {
        Runnable lock = () -> service.jdbc().queryForList("SELECT id FROM account WHERE id = ? FOR UPDATE NOWAIT", id);
        return CompletableFuture.supplyAsync(() -> catchThrowable(lock::run) instanceof DataAccessException)
                .join();
    }

    void callStoppedService() {
        String url = shop.context().getEnvironment().getRequiredProperty("distlock.txn.http.targets.stopped.url");
        shop.bean(RestClient.class).post().uri(url).retrieve().toBodilessEntity();
    }

    /** A participant refuses a call, and responds to its rollback only after {@link #endOutage}. */
    Runnable outage(Runnable response) {
        return () -> {
            faults.onRollback = () -> {
                outageEnded.join();
                response.run();
            };
            AdoptingTransaction transaction = (AdoptingTransaction) shop.transaction();
            refused.add(transaction);
            transaction.failed(transaction.enlistCall("faults"), new ConnectException());
            throw new IllegalStateException("refused");
        };
    }

    void endOutage() {
        outageEnded.complete(true);
        assertThat(refused.get(0).completion()).succeedsWithin(TestTimeout.LIMIT);
    }
}
