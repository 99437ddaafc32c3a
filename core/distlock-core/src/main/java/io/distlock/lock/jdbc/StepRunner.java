package io.distlock.lock.jdbc;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.SqlAdvice;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlFailure;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of one process on one thread with one connection. Steps that arrive while a statement runs form the next batch, so that
 * many steps cost little more than one. Thread-safe.
 */
final class StepRunner implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(StepRunner.class);

    private static final int PENDING_MAX = 50_000;
    private static final int CONNECTIONS_TRIED_MAX = 3;

    /** MariaDB's driver has reconnected to a failover address, and the outcome of the statement is unknown. */
    private static final String RECONNECTED = "25S03";

    /** H2 shows a new table to other sessions before it has its primary key; running the script waits for the key. */
    private static final String EARLY_TABLES = "h2";

    private static final Duration SESSION_KEPT = Duration.ofMillis(100);
    private static final Duration LINGER_MAX = Duration.ofMillis(1);
    private static final Duration READ_RETRY_DELAY = Duration.ofMillis(10);
    private static final Duration THREAD_IDLE_MAX = Duration.ofSeconds(10);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(1);

    private final JdbcLockStoreOptions options;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("distlock-jdbc"));
    private final Queue<List<? extends Step<?>>> submitted = new ConcurrentLinkedQueue<>();
    private final PendingSteps pending;
    private final AtomicBoolean awake = new AtomicBoolean();
    private volatile Consumer<List<Rows.GivenHint>> hints = given -> {};
    private volatile @Nullable LockTable table;
    private volatile boolean isDatabaseNamed;
    private volatile boolean closed;

    private final Sessions sessions; // this and the following fields are confined to the thread
    private final StepQueue queue = new StepQueue();
    private Future<?> retryTimer = CompletableFuture.completedFuture(true);
    private Future<?> sessionTimer = CompletableFuture.completedFuture(true);

    StepRunner(Connections connections, JdbcLockStoreOptions options) {
        this.options = options;
        this.pending = new PendingSteps(options.commandTimeout());
        this.sessions = new Sessions(connections, options.commandTimeout());
        thread.setKeepAliveTime(THREAD_IDLE_MAX.toMillis(), TimeUnit.MILLISECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setRemoveOnCancelPolicy(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Logs the database product once it is known. */
    void nameDatabase() {
        isDatabaseNamed = true;
    }

    /** Sets the receiver of the notifications of steps that have taken effect; it is called on their thread. */
    void onHints(Consumer<List<Rows.GivenHint>> hints) {
        this.hints = hints;
    }

    /** Whether the database is known, and of this kind. */
    boolean areOn(String platform) {
        LockTable known = table;
        return known != null && known.platform().equals(platform);
    }

    <R> CompletionStage<R> run(Step<R> step) {
        return runAll(List.of(step)).get(0);
    }

    /** Submits independent steps at once, so that they can share a batch. */
    <R> List<CompletableFuture<R>> runAll(List<? extends Step<R>> steps) {
        List<CompletableFuture<R>> results = new ArrayList<>();
        for (Step<R> step : steps) {
            results.add(pending.add(step));
        }
        if (pending.size() > PENDING_MAX) {
            steps.forEach(step -> reject(step, "%d operations are waiting for the database".formatted(PENDING_MAX)));
            return results;
        }
        submitted.add(steps);
        if (closed && submitted.remove(steps)) {
            steps.forEach(step -> reject(step, "the store is closed"));
        }
        wake();
        return results;
    }

    /** Runs a task on the thread of the steps after a delay, unless the store is closed first. */
    @SuppressWarnings("FutureReturnValueIgnored") // tasks report failures through their steps
    void runLater(Runnable task, Duration delay) {
        schedule(task, delay);
    }

    private Future<?> schedule(Runnable task, Duration delay) {
        try {
            return thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Waits briefly for submitted steps. Their thread is not interrupted: H2 would close its files. */
    @Override
    public void close() {
        synchronized (this) {
            if (!closed) {
                closed = true;
                thread.execute(this::finish);
                thread.shutdown();
            }
        }
        try {
            thread.awaitTermination(CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void reject(Step<?> step, String reason) {
        step.fail(reason, new RejectedExecutionException(reason));
    }

    private void wake() {
        if (awake.compareAndSet(false, true)) {
            runLater(this::work, Duration.ZERO);
        }
    }

    /** Runs one batch per task, so that timers also fire under load. */
    private void work() {
        awake.set(false);
        long now = System.nanoTime();
        if (runNextBatch(now)) {
            wake();
        } else {
            retryTimer.cancel(false);
            queue.nextDelay(now).ifPresent(delay -> retryTimer = schedule(this::wake, delay));
        }
    }

    private void finish() {
        long deadline = System.nanoTime() + CLOSE_MAX.toNanos();
        for (long now = System.nanoTime(); ; now = System.nanoTime()) {
            if (!runNextBatch(now)) {
                Optional<Duration> delay = queue.nextDelay(now);
                if (delay.isEmpty() || delay.get().toNanos() > deadline - now) {
                    break;
                }
                LockSupport.parkNanos(delay.get().toNanos());
            }
        }
        sessions.release();
        queue.drainTo(step -> reject(step, "the store is closed"));
    }

    private boolean runNextBatch(long nowNanos) {
        for (List<? extends Step<?>> steps = submitted.poll(); steps != null; steps = submitted.poll()) {
            steps.forEach(queue::add);
        }
        List<Step<?>> batch = queue.next(nowNanos);
        if (batch.isEmpty()) {
            return false;
        }
        Runnable completion;
        try {
            completion = runCreatingTable(batch, sessions.get());
        } catch (SQLException e) {
            completion = onFailure(batch, e);
        } catch (RuntimeException e) {
            sessions.discard();
            completion = failing(batch, "the database driver failed: " + e, e);
        }
        if (!sessions.isModified()) {
            sessions.release();
        } else if (sessionTimer.isDone()) {
            sessionTimer = schedule(sessions::release, SESSION_KEPT);
        }
        int before = pending.size();
        completion.run();
        if (before > 2 && pending.size() < before) {
            linger(before, System.nanoTime() - nowNanos);
        }
        return true;
    }

    /**
     * Callers often return at once with their next step. Waiting briefly lets them share a batch with the steps that are already queued,
     * instead of forming two groups that take turns.
     */
    private void linger(int steps, long batchNanos) {
        pending.awaitSize(steps, Math.min(batchNanos / 2, LINGER_MAX.toNanos()));
    }

    private Runnable runCreatingTable(List<Step<?>> batch, Session session) throws SQLException {
        Connection connection = session.connection();
        LockTable known = tableOf(connection);
        try {
            return attempt(batch, known, session);
        } catch (SQLException e) {
            if (SqlFailure.of(e) != SqlFailure.MISSING_TABLE) {
                throw e;
            }
            TableScript script = TableScript.of(known.platform());
            if (!options.tableCreation().isWantedIn(connection)) {
                return failing(batch, script.explain(connection, e), e);
            }
            script.run(connection);
            return attempt(batch, known, session);
        }
    }

    private Runnable attempt(List<Step<?>> batch, LockTable known, Session session) throws SQLException {
        return batch.get(0) instanceof QueryStep<?> query
                ? query.run(known, session)
                : new RowBatch(batch, hints).run(known, session);
    }

    private LockTable tableOf(Connection connection) throws SQLException {
        LockTable known = table;
        if (known == null) {
            known = new LockTable(SqlDialect.of(connection), options.tokenMargin());
            if (known.platform().equals(EARLY_TABLES) && options.tableCreation().isWantedIn(connection)) {
                TableScript.of(EARLY_TABLES).run(connection);
            }
            table = known;
            if (isDatabaseNamed) {
                DatabaseMetaData database = connection.getMetaData();
                log.info(
                        "Locks are on {} {}", DatabaseProduct.nameOf(connection), database.getDatabaseProductVersion());
                if (known.platform().equals(PostgresDriver.PLATFORM) && PostgresDriver.isPresent()) {
                    Pooler.report(connection);
                }
            }
        }
        return known;
    }

    private Runnable onFailure(List<Step<?>> batch, SQLException failure) {
        if (RowBatch.isRejection(failure)) {
            return () -> batch.forEach(step -> step.postpone(READ_RETRY_DELAY));
        }
        sessions.discard();
        boolean disconnected =
                SqlFailure.of(failure) == SqlFailure.CONNECTION || RECONNECTED.equals(failure.getSQLState());
        List<Step<?>> failed = new ArrayList<>();
        for (Step<?> step : batch) {
            if (!disconnected || step.countLostConnection() >= CONNECTIONS_TRIED_MAX) {
                failed.add(step);
            }
        }
        return failing(failed, SqlAdvice.describe(failure), failure);
    }

    private static Runnable failing(List<Step<?>> steps, String reason, Exception cause) {
        return () -> steps.forEach(step -> step.fail(reason, cause));
    }
}
