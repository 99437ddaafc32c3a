package io.distlock.together;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnLost;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.test.VirtualLocks;
import io.distlock.spring.IsolationGuard;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A seeded program that nests locked calls and transactions, and loses locks. Its trace has the result of each step, the locks that the
 * store has afterwards, and the rows that were stored. Confined to one thread.
 */
final class GeneratedNesting {

    static final String PROCESS = "shop";

    private static final int KEYS = 8;
    private static final int DEPTH_MAX = 4;

    private final List<String> trace = new ArrayList<>();
    private final List<String> running = new ArrayList<>();
    private final ApplicationContext context;
    private final VirtualLocks locks;
    private final Calls calls;
    private final JdbcTemplate jdbc;
    private final Random random;
    private final int seed;
    private final boolean isFenced;
    private int rows;

    GeneratedNesting(ApplicationContext context, VirtualLocks locks, int seed, boolean isFenced) {
        this.context = context;
        this.locks = locks;
        this.calls = context.getBean(Calls.class);
        this.jdbc = context.getBean(JdbcTemplate.class);
        this.random = new Random(Long.rotateLeft(seed * 0x9E3779B97F4A7C15L, 31));
        this.seed = seed;
        this.isFenced = isFenced;
    }

    List<String> run() {
        jdbc.update("DELETE FROM sale");
        if (isFenced) {
            jdbc.update("DELETE FROM distlock_fence");
        }
        if (isFenced || random.nextInt(4) > 0) {
            step("distributed", () -> context.getBean(TransactionCoordinator.class)
                    .run(TransactionOptions.of("order"), () -> steps(0)));
        } else {
            transaction("local", TransactionDefinition.PROPAGATION_REQUIRED, false, 0);
        }
        trace.add("stored " + jdbc.queryForList("SELECT item FROM sale ORDER BY item", Integer.class));
        locks.resume(PROCESS);
        locks.advance(Duration.ofMinutes(2));
        trace.add("left " + held() + LockContext.current().handles().size());
        return trace;
    }

    private void steps(int depth) {
        int count = depth == 0 ? 6 + random.nextInt(6) : depth < DEPTH_MAX ? random.nextInt(3) : 0;
        for (int i = 0; i < count; i++) {
            anyStep(depth + 1);
        }
    }

    private void longerSteps(int depth) {
        steps(depth);
        steps(depth);
    }

    private void anyStep(int depth) {
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3 -> call("locked", calls::locked, depth);
            case 4 -> call("limited", calls::limited, depth);
            case 5 -> call("minimum", calls::withMinimum, depth);
            case 6 -> call("notified", calls::notified, depth);
            case 7 -> call("short", calls::untilReturn, depth);
            case 8 -> call("read", calls::read, depth);
            case 9 -> call("pair", (key, work) -> calls.several(key, anyKey(), work), depth);
            case 10 -> call("handle", this::withHandle, depth);
            case 11, 12, 13, 14 -> transaction("required", TransactionDefinition.PROPAGATION_REQUIRED, false, depth);
            case 15 -> transaction("read-only", TransactionDefinition.PROPAGATION_REQUIRED, true, depth);
            case 16 -> transaction("nested", TransactionDefinition.PROPAGATION_NESTED, false, depth);
            case 17, 18 -> {
                if (isFenced) { // after a rollback to a savepoint, an independent commit can wait for the branch's
                    // fence rows
                    step("savepoint", () -> undoneOnConnection(depth));
                } else {
                    transaction("new", TransactionDefinition.PROPAGATION_REQUIRES_NEW, false, depth);
                }
            }
            case 19, 20 ->
                step("documents", () -> new TransactionTemplate(new DocumentTransactionManager())
                        .executeWithoutResult(status -> longerSteps(depth)));
            case 21 ->
                step("hidden", () -> {
                    try (LockContext.Scope scope = LockContext.empty().attach()) {
                        steps(depth);
                    }
                });
            default -> fault();
        }
    }

    private void fault() {
        switch (random.nextInt(4)) {
            case 0 ->
                step("revoke", () -> {
                    locks.store().revokeNow(LockKey.of("stock", anyKey()));
                    locks.advance(Duration.ZERO);
                });
            case 1 ->
                step("pause", () -> {
                    locks.pause(PROCESS); // only the clock then reveals a loss
                    locks.advance(Duration.ofSeconds(14));
                });
            case 2 -> step("renewal", () -> locks.advance(Duration.ofSeconds(14)));
            default -> step("wait", () -> locks.advance(Duration.ofSeconds(2)));
        }
    }

    private void call(String name, BiConsumer<Integer, Runnable> method, int depth) {
        int key = anyKey();
        step(name + key % KEYS, () -> method.accept(key, () -> steps(depth)));
    }

    private void withHandle(int key, Runnable work) {
        LockRequest request = LockRequest.of("stock", key).withWaitTime(Duration.ZERO);
        try (LockHandle handle = context.getBean(LockManager.class).acquire(request);
                LockContext.Scope scope = handle.bind()) {
            work.run();
        }
    }

    private void transaction(String name, int propagation, boolean isReadOnly, int depth) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        template.setReadOnly(isReadOnly);
        step(
                name,
                () -> template.executeWithoutResult(status -> {
                    if (!isReadOnly) {
                        jdbc.update("INSERT INTO sale VALUES (?)", rows++);
                    }
                    steps(depth);
                    if (random.nextInt(3) == 0) {
                        TransactionSynchronizationManager.registerSynchronization(new Guard());
                    }
                    if (random.nextInt(10) == 0) {
                        throw new UnsupportedOperationException();
                    }
                    calls.delayNextCommit(random.nextInt(8) == 0);
                }));
    }

    /** No transaction manager sees this rollback. */
    private void undoneOnConnection(int depth) {
        try (Connection connection = context.getBean(DataSource.class).getConnection()) {
            connection.setAutoCommit(false);
            jdbc.update("INSERT INTO sale VALUES (?)", rows++);
            Savepoint before = connection.setSavepoint();
            longerSteps(depth);
            connection.rollback(before);
            connection.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void step(String name, Runnable work) {
        String result = "ok";
        running.add(name);
        try {
            work.run();
        } catch (RuntimeException e) {
            result = NestedExceptionUtils.getMostSpecificCause(e).getClass().getSimpleName();
        }
        trace.add("%s: %s %s%s".formatted(String.join(" > ", running), result, held(), fences()));
        running.remove(running.size() - 1);
    }

    private String fences() {
        try {
            return isFenced
                    ? " " + jdbc.queryForList("SELECT lock_id FROM distlock_fence ORDER BY 1", String.class)
                    : "";
        } catch (RuntimeException doomed) {
            return " doomed";
        }
    }

    private List<Integer> held() {
        List<Integer> held = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            var record = locks.store().inspect(LockKey.of("stock", seed * KEYS + key));
            if (record.toCompletableFuture().join().isPresent()) {
                held.add(key);
            }
        }
        return held;
    }

    private int anyKey() {
        return seed * KEYS + random.nextInt(KEYS);
    }

    /** Stands for a cache eviction, which must run while the locks are held. */
    private final class Guard implements TransactionSynchronization, IsolationGuard {

        @Override
        public void afterCompletion(int status) {
            trace.add("guard " + status + " " + held());
        }
    }

    /** The annotated methods. */
    static class Calls {

        private boolean isNextCommitSlow;

        Calls(JdbcTemplate jdbc) {
            jdbc.execute("CREATE TABLE sale (item INT)");
        }

        public void delayNextCommit(boolean isSlow) {
            isNextCommitSlow = isSlow;
        }

        public Duration takeCommitDelay() {
            Duration delay = Duration.ofSeconds(isNextCommitSlow ? 4 : 0);
            isNextCommitSlow = false;
            return delay;
        }

        @DistributedLock(name = "stock", key = "#p0", waitTime = "0s")
        public void locked(int key, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", key = "#p0", waitTime = "0s", maxHoldTime = "3s")
        public void limited(int key, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", key = "#p0", waitTime = "0s", minHoldTime = "20s", holdOnFailure = false)
        public void withMinimum(int key, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", key = "#p0", waitTime = "0s", onLost = OnLost.NOTIFY)
        public void notified(int key, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", key = "#p0", waitTime = "0s", release = ReleaseTime.AFTER_METHOD)
        public void untilReturn(int key, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", key = "#p0", waitTime = "0s", mode = LockMode.READ)
        public void read(int key, Runnable work) {
            work.run();
        }

        @DistributedLock(
                name = "stock",
                keys = {"#p0", "#p1"},
                waitTime = "0s")
        public void several(int key, int other, Runnable work) {
            work.run();
        }
    }
}
