package io.distlock.txn.autoconfigure.advice;

import io.distlock.diagnostics.BoundedSet;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.OwnLocks;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
            transaction.writes().observe(observer::written);
            var unused = thread.joined(observer, () -> observer);
        }
    }

    /** Confined to the thread of the transaction. It ignores the calls of others. */
    private static final class Observer implements JoinedResource {

        private final OtherLockCheck check;
        private final ThreadTransaction thread;

        /** A loop walks the stack once. */
        private final BoundedSet<String> checked = new BoundedSet<>(STATEMENTS_MAX);

        /** The most locks around one write, by whether those of an unknown kind have counted. */
        private final Map<Boolean, List<String>> most = new HashMap<>();

        Observer(OtherLockCheck check, ThreadTransaction thread) {
            this.check = check;
            this.thread = thread;
        }

        void written(@Nullable String sql) {
            if ((sql != null && checked.contains(sql))
                    || !thread.equals(ThreadTransaction.current().orElse(null))) {
                return;
            }
            if (sql != null) {
                checked.offer(sql);
            }
            boolean includesUnknown = !check.ownLocks().areInTransaction();
            List<String> held = check.locks().now(includesUnknown);
            if (held.size() > most.getOrDefault(includesUnknown, List.of()).size()) {
                most.put(includesUnknown, held);
            }
        }

        @Override
        public void beforeVotes() {
            most.forEach((includesUnknown, held) -> {
                int enclosing = thread.isCoordinated()
                        ? check.locks().now(includesUnknown).size()
                        : 0;
                if (held.size() > enclosing) {
                    thread.problems().reportAtCommit(TransactionProblem.OTHER_LOCK_LIBRARY, held.get(0));
                }
            });
        }
    }
}
