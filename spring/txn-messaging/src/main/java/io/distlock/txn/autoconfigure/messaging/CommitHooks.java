package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Runs actions as the last step before a transaction commits. A synchronization cannot do that: Spring does not call one that is
 * registered during the commit, and a message that waited for it would be lost. Thread-safe.
 */
final class CommitHooks implements BeanPostProcessor {

    private static final boolean HAS_JPA = Stream.of(
                    "org.springframework.orm.jpa.EntityManagerHolder", "jakarta.persistence.EntityManager")
            .allMatch(type -> ClassUtils.isPresent(type, CommitHooks.class.getClassLoader()));

    /** The transactions of the thread, the innermost first. */
    @SuppressWarnings("ThreadLocalUsage") // each application context has its own managers
    private final ThreadLocal<@Nullable Deque<Running>> running = new ThreadLocal<>();

    /** An action that also follows the nested transactions of its connection. A synchronization would get those of any manager. */
    interface NestedListener {

        void nestedBegun(TransactionExecution nested);

        void nestedRollingBack(TransactionExecution nested);
    }

    /** As a synchronization, it precedes the application's callbacks, which Spring calls before it notifies a listener. */
    private static final class Running implements TransactionSynchronization {

        private final DefaultTransactionStatus status;

        /** Null with JTA. */
        private final @Nullable ConnectionHolder holder;

        private final Map<Object, Runnable> actions = new LinkedHashMap<>();
        private final List<TransactionExecution> nested = new ArrayList<>(0);
        private @Nullable Runnable afterNested;
        private boolean needsFlush;
        private boolean isCommitting;
        private boolean hasEnded;
        private boolean isRollingBackNested;

        Running(DefaultTransactionStatus status) {
            this.status = status;
            this.holder = holderOf(status);
        }

        boolean add(Object key, Runnable action, boolean afterFlush) {
            if (!isCommitting) {
                actions.putIfAbsent(key, action);
                needsFlush = needsFlush || afterFlush;
            }
            return !isCommitting;
        }

        Stream<NestedListener> nestedListeners() {
            return actions.values().stream()
                    .filter(NestedListener.class::isInstance)
                    .map(NestedListener.class::cast);
        }

        void runActions() {
            // The flush waits for row locks, and its callbacks can send more messages.
            if (needsFlush && HAS_JPA && Jpa.flushesAtCommit()) {
                status.flush();
            }
            isCommitting = true;
            actions.values().forEach(Runnable::run);
            // A distributed transaction would defer the synchronization, and knows its own outcome.
            if (status.isNewSynchronization()
                    && TransactionSynchronizationManager.isSynchronizationActive()
                    && ThreadTransaction.current()
                            .map(bound -> bound.isBypassed() || bound.hasOutcome())
                            .orElse(true)) {
                TransactionSynchronizationManager.registerSynchronization(this);
            }
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            hasEnded = true;
        }

        @Override
        public void afterCompletion(int outcome) {
            hasEnded = true;
        }
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(new Listener());
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    /** Whether the transaction of a connection belongs to a manager that reports its commits. */
    boolean observes(ConnectionHolder holder) {
        return of(holder) != null;
    }

    /** Whether the innermost observed transaction has committed or rolled back, and is calling its callbacks. */
    boolean hasInnermostEnded() {
        List<Running> transactions = transactions();
        return !transactions.isEmpty() && transactions.get(0).hasEnded;
    }

    /** Whether the innermost observed transaction is a local one that is neither suspended nor has ended. */
    boolean isInnermostOpen() {
        List<Running> transactions = transactions();
        return !transactions.isEmpty()
                && !transactions.get(0).hasEnded
                && transactions.get(0).holder != null
                && TransactionSynchronizationManager.getResourceMap().containsValue(transactions.get(0).holder);
    }

    /** Returns the connection of the innermost transaction among these; empty if none is observed. */
    Optional<ConnectionHolder> innermost(List<ConnectionHolder> holders) {
        return transactions().stream()
                .flatMap(transaction -> holders.stream().filter(holder -> holder.equals(transaction.holder)))
                .findFirst();
    }

    /** Whether an inner transaction of another manager has suspended the synchronizations of a connection's transaction. */
    boolean isSuspended(ConnectionHolder holder) {
        for (Running transaction : transactions()) {
            if (holder.equals(transaction.holder)) {
                return false;
            }
            if (transaction.status.isNewSynchronization()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the innermost observed transaction has an open nested one. */
    boolean isInNested() {
        List<Running> transactions = transactions();
        return !transactions.isEmpty() && !transactions.get(0).nested.isEmpty();
    }

    /** Whether the current rollback to a savepoint has been reported to the {@link NestedListener}s of its connection. */
    boolean isRollingBackNested() {
        return transactions().stream().anyMatch(transaction -> transaction.isRollingBackNested);
    }

    /** Returns what is registered for the transaction of a connection. */
    Collection<Runnable> actionsOf(ConnectionHolder holder) {
        Running transaction = of(holder);
        return transaction == null ? List.of() : transaction.actions.values();
    }

    /**
     * Registers an action for the transaction of a connection; false if it is too late for that, or the commit is not observed.
     *
     * @param afterFlush whether JPA flushes first, which changes the exception that a failed flush causes
     */
    boolean beforeCommit(ConnectionHolder holder, Runnable action, boolean afterFlush) {
        Running transaction = of(holder);
        return transaction != null && transaction.add(action, action, afterFlush);
    }

    /** As {@link #beforeCommit}, for the innermost transaction, after the flush and at most once per key. */
    boolean beforeInnermostCommit(Object key, Runnable action) {
        List<Running> transactions = transactions();
        return !transactions.isEmpty() && transactions.get(0).add(key, action, true);
    }

    /** Runs an action now, or once the nested transactions of a connection have committed. If they roll back, it is dropped. */
    void outsideNested(ConnectionHolder holder, Runnable action) {
        Running transaction = of(holder);
        if (transaction == null || transaction.nested.isEmpty()) {
            action.run();
        } else {
            transaction.afterNested = action;
        }
    }

    private static @Nullable ConnectionHolder holderOf(DefaultTransactionStatus status) {
        return status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc && jdbc.hasConnectionHolder()
                ? jdbc.getConnectionHolder()
                : null;
    }

    private @Nullable Running enclosing(TransactionExecution execution) {
        ConnectionHolder holder =
                execution.isNested() && execution instanceof DefaultTransactionStatus status ? holderOf(status) : null;
        return holder == null ? null : of(holder);
    }

    private @Nullable Running of(ConnectionHolder holder) {
        for (Running transaction : transactions()) {
            if (holder.equals(transaction.holder)) {
                return transaction;
            }
        }
        return null;
    }

    /** Returns the incomplete transactions. Every commit of the application comes here, so it avoids streams. */
    private List<Running> transactions() {
        Deque<Running> begun = running.get();
        if (begun == null) {
            return List.of();
        }
        List<Running> incomplete = new ArrayList<>(begun.size());
        for (Running transaction : begun) {
            if (!transaction.status.isCompleted()) {
                incomplete.add(transaction);
            }
        }
        return incomplete;
    }

    private final class Listener implements TransactionExecutionListener {

        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            if (failure == null && execution instanceof DefaultTransactionStatus status && status.isNewTransaction()) {
                Deque<Running> transactions = running.get();
                if (transactions == null) {
                    transactions = new ArrayDeque<>(2);
                    running.set(transactions);
                }
                transactions.push(new Running(status));
            }
            Running outer = failure == null ? enclosing(execution) : null;
            if (outer != null) {
                outer.nested.add(execution);
                outer.nestedListeners().forEach(listener -> listener.nestedBegun(execution));
            }
        }

        @Override
        public void beforeCommit(TransactionExecution execution) {
            for (Running transaction : transactions()) {
                if (execution.equals(transaction.status)) {
                    transaction.runActions();
                }
            }
        }

        @Override
        public void beforeRollback(TransactionExecution execution) {
            for (Running transaction : transactions()) {
                transaction.hasEnded |= execution.equals(transaction.status);
            }
            Running outer = enclosing(execution);
            if (outer != null) {
                outer.isRollingBackNested = true;
                outer.nestedListeners().forEach(listener -> listener.nestedRollingBack(execution));
            }
        }

        @Override
        public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
            ended(execution, failure == null);
        }

        @Override
        public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
            ended(execution, false);
        }

        private void ended(TransactionExecution execution, boolean hasCommitted) {
            Running outer = enclosing(execution);
            if (outer != null) {
                outer.isRollingBackNested = false;
            }
            if (outer != null && outer.nested.remove(execution) && outer.nested.isEmpty()) {
                Runnable action = outer.afterNested;
                outer.afterNested = null;
                if (action != null && hasCommitted) {
                    action.run();
                }
            }
            Deque<Running> transactions = running.get();
            if (transactions != null) {
                transactions.removeIf(one -> execution.equals(one.status) || one.status.isCompleted());
                if (transactions.isEmpty()) {
                    running.remove();
                }
            }
        }
    }

    /** A separate class, because JPA is optional. */
    private static final class Jpa {

        static boolean flushesAtCommit() {
            return TransactionSynchronizationManager.getResourceMap().values().stream()
                    .anyMatch(resource -> resource instanceof EntityManagerHolder holder
                            && holder.isSynchronizedWithTransaction()
                            && holder.getEntityManager().isOpen()
                            && !"MANUAL"
                                    .equalsIgnoreCase(String.valueOf(holder.getEntityManager()
                                            .getProperties()
                                            .get("org.hibernate.flushMode"))));
        }
    }
}
