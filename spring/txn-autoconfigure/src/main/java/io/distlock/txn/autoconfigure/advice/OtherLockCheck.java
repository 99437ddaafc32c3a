package io.distlock.txn.autoconfigure.advice;

import io.distlock.diagnostics.BoundedSet;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.OwnLocks;
import io.distlock.txn.autoconfigure.advice.HeldLocks.Held;
import io.distlock.txn.autoconfigure.advice.LockReader.Kind;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Rejects a transaction whose thread holds fewer locks at the commit than at one of its writes. An incoming call returns before the outcome,
 * so all of its locks end too early. Thread-safe.
 */
record OtherLockCheck(HeldLocks locks, OwnLocks ownLocks) implements TransactionExecutionListener {

    private static final int STATEMENTS_MAX = 100;

    @Override
    public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
        ThreadTransaction thread = ThreadTransaction.current().orElse(null);
        if (failure == null && thread != null && thread.transaction() instanceof AdoptingTransaction transaction) {
            Observer observer = new Observer(this, thread);
            transaction.writes().observe(observer::beforeWrite);
            var unused = thread.joined(observer, () -> observer);
        }
    }

    /** Reads only the stack of the transaction's thread. The response to a call may arrive on another. */
    private static final class Observer implements JoinedResource {

        private final HeldLocks locks;
        private final BooleanSupplier usesOwnLocks;
        private final ThreadTransaction thread;

        /** A loop walks the stack once. */
        private final BoundedSet<String> checked = new BoundedSet<>(STATEMENTS_MAX);

        private final Set<List<Held>> aroundWrites = ConcurrentHashMap.newKeySet();

        Observer(OtherLockCheck check, ThreadTransaction thread) {
            this.locks = check.locks();
            this.usesOwnLocks = check.ownLocks().watch();
            this.thread = thread;
        }

        Runnable beforeWrite(@Nullable String sql) {
            if ((sql != null && checked.contains(sql))
                    || !thread.equals(ThreadTransaction.current().orElse(null))) {
                return () -> {};
            }
            if (sql != null) {
                checked.offer(sql);
            }
            List<Held> held = locks.now();
            return held.isEmpty() ? () -> {} : () -> aroundWrites.add(held);
        }

        @Override
        public void beforeVotes() {
            if (aroundWrites.isEmpty()) {
                return;
            }
            int enclosing = thread.isCoordinated() ? others(locks.now()).size() : 0;
            aroundWrites.stream()
                    .map(this::others)
                    .filter(held -> held.size() > enclosing)
                    .findAny()
                    .ifPresent(held -> thread.problems()
                            .reportAtCommit(
                                    TransactionProblem.OTHER_LOCK_LIBRARY,
                                    held.get(0).frame()));
        }

        private List<Held> others(List<Held> held) {
            return usesOwnLocks.getAsBoolean()
                    ? held.stream().filter(lock -> lock.kind() == Kind.OTHER).toList()
                    : held;
        }
    }
}
