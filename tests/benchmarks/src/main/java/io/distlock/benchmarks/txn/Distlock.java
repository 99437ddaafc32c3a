package io.distlock.benchmarks.txn;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.xa.EnlistingDataSource;
import io.distlock.txn.xa.UnpooledXaDataSource;
import io.distlock.txn.xa.XaOptions;
import io.distlock.txn.xa.XaParticipant;
import io.distlock.txn.xa.XaSource;
import io.distlock.txn.xa.XaTransactionManager;
import java.sql.Connection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/** This project. */
final class Distlock implements Transfer {

    /** Makes the decision log. */
    interface LogFactory {

        /** @param first the database that is debited, for a log in it */
        DecisionLog open(DataSource first, ScheduledThreadPoolExecutor timer) throws Exception;
    }

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(2);
    private final ExecutorService threads = Executors.newFixedThreadPool(16);
    private final XaParticipant debits;
    private final XaParticipant credits;
    private final HikariDataSource debitPool;
    private final HikariDataSource creditPool;
    private final EnlistingDataSource from;
    private final EnlistingDataSource to;
    private final DecisionLog log;
    private final TransactionEngine engine;
    private volatile XaTransactionManager manager;

    Distlock(XADataSource from, XADataSource to, LogFactory logs) throws Exception {
        timer.setRemoveOnCancelPolicy(true);
        this.debits = participant("debit", from);
        this.credits = participant("credit", to);
        this.debitPool = pool(from);
        this.creditPool = pool(to);
        this.from = new EnlistingDataSource(() -> debits, debitPool, () -> manager, debitPool::evictConnection, true);
        this.to = new EnlistingDataSource(() -> credits, creditPool, () -> manager, creditPool::evictConnection, true);
        // a log in one of the databases asks for its connections, outside of transactions, before there is an engine
        DecisionLog none =
                new MemoryDecisionLog(new MemoryDecisions(new SplittableRandom(1)), "none", InstantSource.system());
        try (TransactionEngine unused = engine(none)) {
            this.manager = manager(unused, none);
            this.log = logs.open(this.from, timer);
        }
        this.engine = engine(log);
        this.manager = manager(engine, log);
    }

    private TransactionEngine engine(DecisionLog log) {
        Duration callTimeout = Duration.ofMinutes(2);
        Duration parallelFrom = Duration.ofMillis(2);
        return new TransactionEngine(EngineSetup.of(
                log,
                new ParticipantCalls(List.of(debits, credits), () -> threads, timer, callTimeout, parallelFrom),
                new EngineRuntime(timer, System::nanoTime, InstantSource.system(), new SplittableRandom(3)),
                EngineOptions.of("benchmark")));
    }

    private XaTransactionManager manager(TransactionEngine engine, DecisionLog log) {
        return new XaTransactionManager(new EngineContext(engine, log), TransactionOptions.of("transfer"));
    }

    private static XaParticipant participant(String name, XADataSource database) {
        XaOptions options = XaOptions.defaults().withReleasedAtPrepare(true).withSessionsMax(8);
        return new XaParticipant(name, XaSource.of(database), options, System::nanoTime);
    }

    private static HikariDataSource pool(XADataSource database) {
        HikariConfig config = new HikariConfig();
        config.setDataSource(new UnpooledXaDataSource(database));
        config.setMaximumPoolSize(24);
        return new HikariDataSource(config);
    }

    @Override
    public void move(int account) throws Exception {
        manager.begin();
        try (Connection connection = from.getConnection()) {
            Account.add(connection, account, -1);
        }
        try (Connection connection = to.getConnection()) {
            Account.add(connection, account, 1);
        }
        manager.commit();
    }

    @Override
    public void close() {
        engine.close();
        log.close();
        debits.close();
        credits.close();
        debitPool.close();
        creditPool.close();
        threads.shutdownNow();
        timer.shutdownNow();
    }
}
