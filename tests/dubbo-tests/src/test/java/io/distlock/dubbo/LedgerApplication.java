package io.distlock.dubbo;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.config.annotation.DubboReference;
import org.apache.dubbo.config.annotation.DubboService;
import org.apache.dubbo.config.spring.context.annotation.EnableDubbo;
import org.apache.dubbo.rpc.RpcContext;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A consumer and provider, of which several run in one JVM. */
@EnableAutoConfiguration
@EnableDubbo
@Import({LedgerApplication.Transactions.class, LedgerApplication.Orders.class, LedgerApplication.Arrivals.class})
class LedgerApplication {

    @Bean
    @DubboService(group = "${spring.application.name}", interfaceClass = Ledger.class)
    JdbcLedger ledger(JdbcTemplate jdbc, Arrivals arrivals) {
        return new JdbcLedger(jdbc, arrivals);
    }

    static class Transactions {

        @DistributedTransaction
        public void run(Runnable work) {
            work.run();
        }

        @DistributedTransaction(rollbackOnBranchFailure = false)
        public void tolerant(Runnable work) {
            work.run();
        }

        @DistributedTransaction(timeout = "2s")
        public void brief(Runnable work) {
            work.run();
        }
    }

    @Profile("order")
    static class Orders {

        @DistributedTransaction(writesTo = "stock")
        public void place(Runnable work) {
            work.run();
        }
    }

    static class Arrivals {

        final List<String> ids = new CopyOnWriteArrayList<>();
        volatile CompletableFuture<Boolean> release = new CompletableFuture<>();
    }

    public static class JdbcLedger implements Ledger {

        private final JdbcTemplate jdbc;
        private final Arrivals arrivals;

        @DubboReference(group = "account", scope = "remote")
        Ledger account;

        JdbcLedger(JdbcTemplate jdbc, Arrivals arrivals) {
            this.jdbc = jdbc;
            this.arrivals = arrivals;
        }

        @Override
        @Transactional
        public void write(String id) {
            arrivals.ids.add(id);
            jdbc.update("INSERT INTO entry VALUES (?)", id);
        }

        @Override
        public void write(String id, String other) {
            jdbc.update("UPDATE entry SET id = ? WHERE id = ?", other, id);
        }

        @Override
        public int count(String id) {
            return jdbc.queryForObject("SELECT count(*) FROM entry WHERE id = ?", Integer.class, id);
        }

        @Override
        public void fail() {
            throw new IllegalArgumentException("sold out");
        }

        @Override
        public void writeAndFail(String id) {
            write(id);
            fail();
        }

        @Override
        public void writeAndWait(String id) {
            write(id);
            arrivals.release.join();
        }

        @Override
        public void writeAndCallAccount(String id) {
            write(id);
            account.write(id);
        }

        public int countInAccount(String id) {
            return account.count(id);
        }

        public void writeInAccount(String id) {
            account.write(id);
        }

        @Override
        @DistributedTransaction(propagation = Propagation.NOT_SUPPORTED)
        public void callAccountOutsideTransaction(String id) {
            account.write(id);
        }

        @Override
        public void respondAsynchronously(String id) {
            RpcContext.startAsync().write(null);
        }

        @Override
        public CompletableFuture<String> writeLater(String id) {
            write(id);
            return CompletableFuture.completedFuture(id);
        }

        @Override
        public void writeAndStream(String id, StreamObserver<String> responses) {
            write(id);
            responses.onCompleted();
        }
    }
}
