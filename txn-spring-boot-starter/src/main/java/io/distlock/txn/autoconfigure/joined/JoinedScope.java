package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.manager.AnnotatedMethod;
import io.distlock.txn.xa.joined.JoinedWork;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The synchronization scope of a joined local transaction. Its commit hands the after-callbacks to the distributed transaction. Its
 * rollback undoes only SQL and messages, so it dooms the distributed transaction if other branches were opened meanwhile. Confined to one
 * thread.
 */
final class JoinedScope implements TransactionSynchronization {

    private final Transaction transaction;
    private final JoinedWork work;
    private final DeferredCallbacks callbacks;
    private final boolean hasCommit;
    private final int branchesBefore;
    private final IdentityHashMap<Object, Integer> branchesAtSavepoints = new IdentityHashMap<>(2);
    private final Set<Object> boundBefore =
            Set.copyOf(TransactionSynchronizationManager.getResourceMap().keySet());

    private String name = "A local transaction";
    private @Nullable TransactionStatus sameMethod;

    private JoinedScope(Transaction transaction, JoinedWork work, DeferredCallbacks callbacks, boolean hasCommit) {
        this.transaction = transaction;
        this.work = work;
        this.callbacks = callbacks;
        this.hasCommit = hasCommit;
        this.branchesBefore = work.irreversibleBranches();
    }

    /** For a transaction that has just begun. */
    static JoinedScope of(
            Transaction transaction, JoinedWork work, DeferredCallbacks callbacks, TransactionDefinition definition) {
        JoinedScope scope = new JoinedScope(transaction, work, callbacks, true);
        scope.name = Objects.requireNonNullElse(definition.getName(), scope.name);
        scope.sameMethod = AnnotatedMethod.sharing(definition).orElse(null);
        return scope.register();
    }

    /** For a scope that Spring completes without calling a manager's commit, such as that of propagation {@code SUPPORTS}. */
    static JoinedScope withoutCommit(Transaction transaction, JoinedWork work, DeferredCallbacks callbacks) {
        return new JoinedScope(transaction, work, callbacks, false).register();
    }

    void deferCallbacks() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            callbacks.takeFromThread(one -> !(one instanceof JoinedScope), boundBefore);
        }
    }

    /** The callbacks are taken last, because others register further ones in their {@code beforeCompletion}. */
    @Override
    public void beforeCommit(boolean readOnly) {
        if (!hasCommit) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCompletion() {
                    deferCallbacks();
                }
            });
        }
    }

    @Override
    public void savepoint(Object savepoint) {
        branchesAtSavepoints.put(savepoint, work.irreversibleBranches());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        doomIfBranchesSince(branchesAtSavepoints.getOrDefault(savepoint, branchesBefore));
    }

    @Override
    public void afterCompletion(int status) {
        if (!hasCommit || status == STATUS_COMMITTED) {
            return;
        }
        if (sameMethod != null) {
            sameMethod.setRollbackOnly();
        } else {
            doomIfBranchesSince(branchesBefore);
        }
    }

    private void doomIfBranchesSince(int count) {
        if (work.irreversibleBranches() > count && transaction.rollbackCause().isEmpty()) {
            transaction.setRollbackOnly(new TransactionRolledBackException(
                    "%s rolled back after it had called a service or run a TCC step, which cannot be undone separately"
                            .formatted(name)));
        }
    }

    private JoinedScope register() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(this);
        }
        return this;
    }
}
