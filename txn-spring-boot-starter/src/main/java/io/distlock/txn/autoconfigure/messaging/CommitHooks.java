package io.distlock.txn.autoconfigure.messaging;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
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

    private static final class Running {

        private final DefaultTransactionStatus status;

        /** Null with JTA. */
        private final @Nullable ConnectionHolder holder;

        private final Map<Object, Runnable> actions = new LinkedHashMap<>();
        private boolean needsFlush;
        private boolean isCommitting;

        Running(DefaultTransactionStatus status) {
            this.status = status;
            this.holder =
                    status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc && jdbc.hasConnectionHolder()
                            ? jdbc.getConnectionHolder()
                            : null;
        }

        boolean add(Object key, Runnable action, boolean afterFlush) {
            if (!isCommitting) {
                actions.putIfAbsent(key, action);
                needsFlush = needsFlush || afterFlush;
            }
            return !isCommitting;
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
        return of(holder).isPresent();
    }

    /** Returns the connection of the innermost transaction among these; empty if none is observed. */
    Optional<ConnectionHolder> innermost(List<ConnectionHolder> holders) {
        return transactions()
                .flatMap(transaction -> holders.stream().filter(holder -> holder.equals(transaction.holder)))
                .findFirst();
    }

    /** Whether an inner transaction of another manager has suspended the synchronizations of a connection's transaction. */
    boolean isSuspended(ConnectionHolder holder) {
        return transactions()
                .takeWhile(transaction -> !holder.equals(transaction.holder))
                .anyMatch(transaction -> transaction.status.isNewSynchronization());
    }

    /** Returns what is registered for the transaction of a connection. */
    Stream<Runnable> actionsOf(ConnectionHolder holder) {
        return of(holder).stream().flatMap(transaction -> transaction.actions.values().stream());
    }

    /**
     * Registers an action for the transaction of a connection; false if it is too late for that, or the commit is not observed.
     *
     * @param afterFlush whether JPA flushes first, which changes the exception that a failed flush causes
     */
    boolean beforeCommit(ConnectionHolder holder, Runnable action, boolean afterFlush) {
        return of(holder)
                .map(transaction -> transaction.add(action, action, afterFlush))
                .orElse(false);
    }

    /** As {@link #beforeCommit}, for the innermost transaction, after the flush and at most once per key. */
    boolean beforeInnermostCommit(Object key, Runnable action) {
        return transactions()
                .findFirst()
                .map(transaction -> transaction.add(key, action, true))
                .orElse(false);
    }

    private Optional<Running> of(ConnectionHolder holder) {
        return transactions()
                .filter(transaction -> holder.equals(transaction.holder))
                .findFirst();
    }

    private Stream<Running> transactions() {
        Deque<Running> begun = running.get();
        return begun == null ? Stream.empty() : begun.stream().filter(one -> !one.status.isCompleted());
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
        }

        @Override
        public void beforeCommit(TransactionExecution execution) {
            transactions()
                    .filter(one -> execution.equals(one.status))
                    .findFirst()
                    .ifPresent(transaction -> {
                        // The flush waits for row locks, and its callbacks can send more messages.
                        if (transaction.needsFlush && HAS_JPA && Jpa.flushesAtCommit()) {
                            transaction.status.flush();
                        }
                        transaction.isCommitting = true;
                        transaction.actions.values().forEach(Runnable::run);
                    });
        }

        @Override
        public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
            ended(execution);
        }

        @Override
        public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
            ended(execution);
        }

        private void ended(TransactionExecution execution) {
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
