package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.database.SiblingGuard;
import io.distlock.txn.autoconfigure.manager.AnnotatedMethod;
import io.distlock.txn.autoconfigure.manager.CalledMethods;
import io.distlock.txn.autoconfigure.manager.FenceTransactionDefinition;
import io.distlock.txn.autoconfigure.manager.GlobalTransactionManager;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.ManualBindingCheck;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.xa.XaSynchronizationRegistry;
import io.distlock.txn.xa.XaTransactionManager;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.SystemException;
import jakarta.transaction.UserTransaction;
import java.io.Serial;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.jta.JtaTransactionObject;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Transactions of {@code @Transactional}: distributed ones, which those of {@code @DistributedTransaction} join and are joined by. It
 * tells outcomes by the same exceptions. Thread-safe.
 */
final class DistributedJtaTransactionManager extends JtaTransactionManager implements GlobalTransactionManager {

    @Serial
    private static final long serialVersionUID = 1L;

    private static final String UNNAMED = "transaction";
    private static final int NAME_LENGTH_MAX = 128;
    private static final long TIMEOUT_SECONDS_MAX = Duration.ofDays(1).toSeconds();

    private final transient XaTransactionManager transactions;
    private final transient CalledMethodIsolation isolation;
    private final transient Duration timeout;
    private final transient Supplier<Optional<DataSource>> dataSource;

    /**
     * @param timeout of transactions that set none
     * @param dataSource where TCC participants keep their branches
     */
    DistributedJtaTransactionManager(
            XaTransactionManager transactions,
            Duration timeout,
            Supplier<Optional<DataSource>> dataSource,
            Problems problems) {
        super(transactions);
        setTransactionSynchronizationRegistry(new XaSynchronizationRegistry(transactions));
        this.transactions = transactions;
        this.isolation = new CalledMethodIsolation(transactions, problems);
        this.timeout = timeout;
        this.dataSource = dataSource;
    }

    /** The only or primary one; null if there is none that is clear. */
    public @Nullable DataSource getDataSource() {
        return dataSource.get().orElse(null);
    }

    @Override
    protected JtaTransactionObject doGetJtaTransaction(UserTransaction transaction) {
        return new TransactionObject(transaction);
    }

    @Override
    protected void doJtaBegin(JtaTransactionObject object, TransactionDefinition definition)
            throws NotSupportedException, SystemException {
        if (definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NESTED
                && IncomingCall.current().isPresent()) {
            throw JtaProblem.NESTED_IN_INCOMING_CALL.rejection(
                    NestedTransactionNotSupportedException::new, name(definition));
        }
        if (definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NESTED
                && ThreadTransaction.current().isPresent()) {
            throw JtaProblem.NESTED_CALL.rejection(NestedTransactionNotSupportedException::new, name(definition));
        }
        ManualBindingCheck.entering(definition);
        transactions.begin(TransactionOptions.of(name(definition))
                .withTimeout(timeoutOf(definition).orElse(timeout)));
        ((TransactionObject) object).mayWrite = !definition.isReadOnly();
        if (definition.getIsolationLevel() != TransactionDefinition.ISOLATION_DEFAULT) {
            // Spring's levels are those of JDBC
            transactions.current().ifPresent(begun -> begun.setIsolation(definition.getIsolationLevel()));
        }
    }

    @Override
    protected void prepareSynchronization(DefaultTransactionStatus status, TransactionDefinition definition) {
        if (ThreadTransaction.current().isPresent()) { // otherwise, JTA joins a manual binding
            ManualBindingCheck.entering(definition);
        }
        super.prepareSynchronization(status, definition);
        if (TransactionSynchronizationManager.getResource(SuspendedCall.class) instanceof SuspendedCall suspended) {
            suspended.guard(status, definition, transactions);
        }
        if (status.hasTransaction()
                && !status.isNewTransaction()
                && status.getTransaction() instanceof TransactionObject object) {
            object.sameMethod = AnnotatedMethod.sharing(definition).orElse(null);
        }
        CalledMethods.current()
                .ifPresent(methods -> methods.enter(
                        status,
                        name(definition),
                        timeoutOf(definition),
                        () -> isolation.apply(definition, name(definition))));
    }

    /** That of the method or Spring Boot's default, within the range of the engine. In JTA, zero selects the manager's own. */
    private Optional<Duration> timeoutOf(TransactionDefinition definition) {
        int seconds = determineTimeout(definition);
        return seconds > 0 ? Optional.of(Duration.ofSeconds(Math.min(seconds, TIMEOUT_SECONDS_MAX))) : Optional.empty();
    }

    @Override
    protected Object doSuspend(Object transaction) {
        Optional<CalledMethods> afterWrite =
                IncomingCall.current().map(IncomingCall::methods).filter(CalledMethods::isAfterWrite);
        Object suspended = super.doSuspend(transaction);
        if (afterWrite.isEmpty()) {
            return suspended;
        }
        SuspendedCall call = new SuspendedCall(afterWrite.get(), suspended);
        TransactionSynchronizationManager.bindResource(SuspendedCall.class, call);
        return call;
    }

    @Override
    protected void doResume(@Nullable Object transaction, Object suspended) {
        if (suspended instanceof SuspendedCall call) {
            TransactionSynchronizationManager.unbindResource(SuspendedCall.class);
            super.doResume(transaction, call.transaction);
        } else {
            super.doResume(transaction, suspended);
        }
        if (transaction instanceof TransactionObject ended && ended.mayWrite) {
            CalledMethods.current().ifPresent(methods -> {
                methods.independentBegun();
                if (ended.isCommitted) {
                    methods.independentCommitted();
                }
            });
        }
    }

    @Override
    protected void prepareForCommit(DefaultTransactionStatus status) {
        CalledMethods.current().ifPresent(methods -> methods.commit(status));
    }

    @Override
    protected void doSetRollbackOnly(DefaultTransactionStatus status) {
        super.doSetRollbackOnly(status);
        if (status.isLocalRollbackOnly()
                && status.getTransaction() instanceof TransactionObject object
                && object.sameMethod != null) {
            object.sameMethod.setRollbackOnly();
        }
        CalledMethods.current().ifPresent(methods -> methods.rollback(status));
    }

    /** After a failed flush, the transaction stays on the thread for the rollback that follows. */
    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        ThreadTransaction current = current();
        try {
            current.commit();
            ((TransactionObject) status.getTransaction()).isCommitted = true;
        } finally {
            if (ThreadTransaction.isEnding(current.transaction())) {
                current.leave();
            }
        }
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
        ThreadTransaction current = current();
        try {
            current.rollback();
        } finally {
            current.leave();
        }
    }

    /** After a {@link TransactionException} of a synchronization before the commit Spring calls nothing else. */
    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        ThreadTransaction.current().ifPresent(ThreadTransaction::close);
        super.doCleanupAfterCompletion(transaction);
    }

    private static ThreadTransaction current() {
        return ThreadTransaction.current()
                .orElseThrow(
                        () -> new IllegalTransactionStateException(
                                "The transaction of this thread was completed by other code, possibly through UserTransaction"));
    }

    private static String name(TransactionDefinition definition) {
        String name = definition.getName();
        return name == null || name.isBlank() ? UNNAMED : name.substring(Math.max(0, name.length() - NAME_LENGTH_MAX));
    }

    /** The state of one transactional method. Confined to its thread. */
    private static final class TransactionObject extends JtaTransactionObject {

        /** The status of a {@code @DistributedTransaction} on the same method, which shares its manual rollback. */
        private @Nullable TransactionStatus sameMethod;

        /** Whether the method has begun a transaction that is not read-only. */
        private boolean mayWrite;

        private boolean isCommitted;

        TransactionObject(UserTransaction transaction) {
            super(transaction);
        }
    }

    /** An incoming call that holds row locks, which its handler expects to have been released by a commit. */
    private static final class SuspendedCall {

        private final CalledMethods earlier;
        private final Object transaction;
        private boolean guarded;

        SuspendedCall(CalledMethods earlier, Object transaction) {
            this.earlier = earlier;
            this.transaction = transaction;
        }

        /** Acts for the method that suspended the call, and not for those that it calls. */
        void guard(
                DefaultTransactionStatus status, TransactionDefinition definition, XaTransactionManager transactions) {
            if (!guarded && !(definition instanceof FenceTransactionDefinition)) {
                earlier.suspendedBy(name(definition));
                if (status.isNewTransaction()) {
                    transactions.of(current().transaction()).lockWaits().limit(SiblingGuard.LOCK_WAIT);
                }
            }
            guarded = true;
        }
    }
}
