package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.diagnostics.BackgroundJob;
import io.distlock.diagnostics.Printable;
import io.distlock.txn.idempotency.RequestTable;
import io.distlock.txn.tcc.DatabaseRouting;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes expired requests until none are left, or another instance takes over. Its thread starts with the first database. Thread-safe. */
final class RequestCleaner implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RequestCleaner.class);
    private static final int BATCH_SIZE = 1000;
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);
    private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(30);

    private final long intervalMillis;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("distlock-txn-request-cleaner"));

    RequestCleaner(Duration retention) {
        this.intervalMillis = Math.min(retention.toMillis(), INTERVAL_MAX.toMillis());
    }

    void add(DataSource dataSource, @Nullable DatabaseRouting routing) {
        BackgroundJob job = BackgroundJob.frequent(log, "Table distlock_txn_request grows because its cleanup fails");
        var unused = thread.scheduleWithFixedDelay(
                () -> clean(new JdbcLocalTransactions(dataSource), routing, job),
                intervalMillis,
                intervalMillis,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private static void clean(
            JdbcLocalTransactions transactions, @Nullable DatabaseRouting routing, BackgroundJob job) {
        try {
            if (routing == null) {
                var unused = purge(transactions);
            } else {
                purgeEach(transactions, routing);
            }
            job.succeeded();
        } catch (Exception e) {
            if (!Thread.currentThread().isInterrupted()) {
                job.failed(Printable.of(e));
            }
        }
    }

    /** A database that fails does not keep the others from being cleaned up. */
    private static void purgeEach(JdbcLocalTransactions transactions, DatabaseRouting routing) throws Exception {
        Exception failure = null;
        for (String database : routing.all()) {
            try {
                routing.within(database, () -> purge(transactions));
            } catch (Exception e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static long purge(JdbcLocalTransactions transactions) throws Exception {
        long total = 0;
        int deleted;
        do {
            deleted = transactions.inTransaction(
                    connection -> new RequestTable(connection).purge(BATCH_SIZE, STATEMENT_TIMEOUT));
            total += deleted;
        } while (deleted == BATCH_SIZE && !Thread.currentThread().isInterrupted());
        return total;
    }
}
