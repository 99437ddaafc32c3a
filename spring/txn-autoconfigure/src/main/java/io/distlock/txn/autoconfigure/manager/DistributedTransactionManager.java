package io.distlock.txn.autoconfigure.manager;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.TestTransactions;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.history.OutcomeHistory;
import java.io.Serial;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.SmartTransactionObject;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Distributed transactions in the form of Spring's transaction managers: propagation, synchronizations, which come after the global
 * outcome, and exceptions. It is no bean by itself, so that {@code @Transactional} keeps using the manager of the application;
 * {@link SpringTransactionCoordinator#manager()} gives it out.
 *
 * <p>A transaction that is marked rollback-only cannot commit, also if the exception was caught: {@link
 * org.springframework.transaction.UnexpectedRollbackException} carries the first cause, others suppressed. {@link
 * TransactionInDoubtException} and {@link org.springframework.transaction.HeuristicCompletionException} tell the other outcomes.
 * Thread-safe; a transaction is confined to its thread.
 */
public final class DistributedTransactionManager extends AbstractPlatformTransactionManager
        implements GlobalTransactionManager {

    @Serial
    private static final long serialVersionUID = 1L;

    private static final String UNNAMED = "transaction";

    private final transient TransactionEngines engines;
    private final transient Duration timeout;
    private final transient Problems problems;

    private final transient ConnectionMode mode;

    /** @param timeout of transactions that set none */
    public DistributedTransactionManager(
            TransactionEngines engines, Duration timeout, Problems problems, ConnectionMode mode) {
        this.mode = mode;
        this.engines = engines;
        this.timeout = timeout;
        this.problems = problems;
        setTransactionSynchronization(SYNCHRONIZATION_ALWAYS);
    }

    /**
     * Refuses work that wants another log than the transaction that it would join.
     *
     * @throws IllegalTransactionStateException if they differ
     */
    public void requireJoinable(DistributedTransactionAttribute attribute) {
        if (attribute.log().isEmpty() || !joins(attribute.getPropagationBehavior())) {
            return;
        }
        ThreadTransaction.current().ifPresent(current -> {
            String wanted = engines.nameOf(attribute.log());
            if (!current.engine().name().equals(wanted)) {
                throw TransactionProblem.OTHER_DECISION_LOG.rejection(
                        IllegalTransactionStateException::new,
                        String.valueOf(attribute.getName()),
                        wanted,
                        current.transaction().options().name(),
                        current.transaction().id(),
                        current.engine().name());
            }
        });
    }

    /** Whether a transaction that begins now leaves its SQL in the local transaction of a {@code @Transactional} test. */
    public boolean beginsInTest() {
        return mode.canNestInLocalTransaction()
                && TransactionSynchronizationManager.isActualTransactionActive()
                && ThreadTransaction.current().isEmpty()
                && TestTransactions.isActive();
    }

    /** The transaction of the status can only roll back from now on, and tells this cause. */
    public void setRollbackOnly(DefaultTransactionStatus status, Throwable cause) {
        if (status.hasTransaction() && !status.isCompleted()) {
            transaction(status).current().transaction().setRollbackOnly(cause);
        }
    }

    /** Records the exception of the method that began a transaction before it ends, and adds the reason of a rejection. */
    public void failed(TransactionStatus status, Throwable failure) {
        if (status instanceof DefaultTransactionStatus own
                && own.isNewTransaction()
                && !own.isCompleted()
                && !TransactionDetails.of(transaction(own).current().transaction())
                        .isStandby()) {
            Rejections.attach(transaction(own).current().transaction(), failure);
            TransactionDetails.of(transaction(own).current().transaction()).setException(failure);
        }
    }

    public OutcomeHistory history() {
        return engines.history();
    }

    @Override
    protected Object doGetTransaction() {
        ThreadTransaction current = ThreadTransaction.current().orElse(null);
        boolean isInLocal = current == null
                && (TransactionSynchronizationManager.isActualTransactionActive() || hasResourcesOfEndedTransaction());
        // A transaction that has ended stays active during afterCompletion, where after-commit listeners run, but
        // without synchronization.
        boolean isInWritingLocal = isInLocal
                && TransactionSynchronizationManager.isSynchronizationActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        return new TransactionObject(current, isInLocal, isInWritingLocal);
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
        return ((TransactionObject) transaction).current != null;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
        if (definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NESTED) {
            throw TransactionProblem.NESTED.rejection(NestedTransactionNotSupportedException::new);
        }
        TransactionObject object = (TransactionObject) transaction;
        // The work of a @Transactional test stays in the test's transaction, as it does without the annotation.
        boolean isInTest = mode.canNestInLocalTransaction() && object.isInLocal && TestTransactions.isActive();
        ThreadTransaction begun = definition instanceof ExistingTransactionDefinition joining
                ? ThreadTransaction.join(joining.engine(), joining.transaction())
                : begin(definition, object.isInWritingLocal && !isInTest);
        object.current = begun;
        try {
            mode.begun(begun, object.isInLocal && !isInTest);
        } catch (RuntimeException e) {
            begun.close();
            throw e;
        }
    }

    private ThreadTransaction begin(TransactionDefinition definition, boolean isInWritingLocal) {
        String log = definition instanceof DistributedTransactionAttribute attribute ? attribute.log() : "";
        TransactionOptions options = options(definition);
        ManualBindingCheck.entering(definition);
        if (isInWritingLocal) {
            boolean isIntended = mode.canNestInLocalTransaction()
                    && definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
            TransactionProblem problem = isIntended
                    ? TransactionProblem.NEW_INSIDE_LOCAL_TRANSACTION
                    : TransactionProblem.INSIDE_LOCAL_TRANSACTION;
            if (TestTransactions.isActive() || CallbackFrames.isAfterCommit()) {
                problems.warn(problem, options.name(), remedyInsideLocal(isIntended));
            } else {
                problems.report(problem, options.name(), remedyInsideLocal(isIntended));
            }
        }
        try {
            return ThreadTransaction.begin(
                    engines.engine(log),
                    options,
                    definition instanceof DistributedTransactionAttribute own && own.isStandby());
        } catch (DecisionLogException | IllegalStateException e) {
            throw new CannotCreateTransactionException(
                    "Distributed transaction '%s' did not begin: %s".formatted(options.name(), e.getMessage()), e);
        }
    }

    /** After one listener has run a transaction of its own, the next finds no active one, although the ended one's connection is still bound. */
    private static boolean hasResourcesOfEndedTransaction() {
        return !TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getResourceMap().values().stream()
                        .anyMatch(bound -> bound instanceof ResourceHolderSupport holder
                                && holder.isSynchronizedWithTransaction());
    }

    private String remedyInsideLocal(boolean isIntended) {
        if (TestTransactions.isActive()) {
            return "Replace the test's @Transactional with @AutoConfigureTestTransactions.";
        }
        String separate = mode.canNestInLocalTransaction()
                ? "use @DistributedTransaction(propagation = REQUIRES_NEW)"
                : "call this method from another bean with @Transactional(propagation = NOT_SUPPORTED)";
        return "Put @DistributedTransaction on the outer method instead. If a framework such as Spring Batch owns that transaction, "
                + (isIntended ? "add this problem to distlock.diagnostics.ignore" : separate)
                + ", and make the work idempotent, because the framework commits its progress separately.";
    }

    /** Applies the configured timeout to options that have none of their own. */
    @SuppressWarnings("ReferenceEquality") // an explicit timeout can equal the default
    TransactionOptions withDefaults(TransactionOptions options) {
        return options.timeout() == TransactionOptions.DEFAULT_TIMEOUT ? options.withTimeout(timeout) : options;
    }

    /** The default timeout does not shorten a caller's longer one. */
    @Override
    protected void prepareSynchronization(DefaultTransactionStatus status, TransactionDefinition definition) {
        if (!status.isNewTransaction()) {
            ManualBindingCheck.entering(definition);
        }
        super.prepareSynchronization(status, definition);
        if (status.hasTransaction() && status.isNewSynchronization()) {
            ConnectionWork.current().entered(status);
        }
        if (IncomingCall.current().isPresent() && !status.isNewTransaction()) {
            TransactionOptions own = options(definition);
            CalledMethods.current()
                    .ifPresent(methods -> methods.enter(
                            status,
                            own.name(),
                            Optional.of(own.timeout()).filter(limit -> !limit.equals(timeout)),
                            () -> {}));
        }
    }

    @Override
    protected Object doSuspend(Object transaction) {
        ThreadTransaction suspended = ((TransactionObject) transaction).current();
        suspended.suspend();
        return suspended;
    }

    @Override
    protected void doResume(@Nullable Object transaction, Object suspendedResources) {
        ((ThreadTransaction) suspendedResources).resume();
    }

    /** So that it comes to {@link #doCommit}, which knows why. */
    @Override
    protected boolean shouldCommitOnGlobalRollbackOnly() {
        return true;
    }

    /** Marks it rollback-only instead of throwing: Spring would not roll back after a {@link TransactionException} here. */
    @Override
    protected void prepareForCommit(DefaultTransactionStatus status) {
        if (status.hasTransaction() && status.isNewSynchronization()) {
            ConnectionWork.current().beforeCommit();
        }

        CalledMethods.current().ifPresent(methods -> methods.commit(status));
        if (status.isNewTransaction()
                && status.isNewSynchronization()
                && !transaction(status).current().work().takesEntities()) {
            rejectUnboundEntityManagers(status);
        }
    }

    /** An {@code EntityManager} that was used outside a local transaction belongs to no database transaction, so its changes would be lost. */
    private void rejectUnboundEntityManagers(DefaultTransactionStatus status) {
        // Joined connections flush shared contexts after the before-commit callbacks.
        boolean flushesLater = ConnectionWork.current().runsLocalTransactions();
        if (TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(one -> !flushesLater || !SynchronizationKind.PERSISTENCE_CONTEXT.matches(one))
                .anyMatch(one -> SynchronizationKind.of(one).isOrm())) {
            String name = transaction(status).current().transaction().options().name();
            setRollbackOnly(
                    status,
                    TransactionProblem.ENTITY_MANAGER_OUTSIDE_TRANSACTION.rejection(
                            IllegalTransactionStateException::new, name));
        }
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        transaction(status).current().commit();
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
        transaction(status).current().rollback();
    }

    @Override
    protected void doSetRollbackOnly(DefaultTransactionStatus status) {

        CalledMethods.current().ifPresent(methods -> methods.rollback(status));
        ThreadTransaction current = transaction(status).current();
        if (current.transaction().rollbackCause().isEmpty()) {
            setRollbackOnly(
                    status,
                    new TransactionRolledBackException("Work that took part in it was marked as rollback-only"));
        }
    }

    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        ((TransactionObject) transaction).current().close();
    }

    private TransactionOptions options(TransactionDefinition definition) {
        if (definition instanceof DistributedTransactionAttribute attribute) {
            return attribute.options();
        }
        String name = definition.getName();
        int seconds = determineTimeout(definition);
        return TransactionOptions.of(name == null || name.isBlank() ? UNNAMED : name)
                .withTimeout(seconds < 0 ? timeout : Duration.ofSeconds(seconds));
    }

    private static boolean joins(int propagation) {
        return propagation == TransactionDefinition.PROPAGATION_REQUIRED
                || propagation == TransactionDefinition.PROPAGATION_SUPPORTS
                || propagation == TransactionDefinition.PROPAGATION_MANDATORY;
    }

    private static TransactionObject transaction(DefaultTransactionStatus status) {
        return (TransactionObject) status.getTransaction();
    }

    /** What Spring's template passes from one method of the manager to the next. Confined to a thread. */
    private static final class TransactionObject implements SmartTransactionObject {

        private final boolean isInLocal;
        private final boolean isInWritingLocal;
        private @Nullable ThreadTransaction current;

        /** @param isInLocal whether a local transaction is open on the thread that has not joined a distributed one */
        TransactionObject(@Nullable ThreadTransaction current, boolean isInLocal, boolean isInWritingLocal) {
            this.isInWritingLocal = isInWritingLocal;
            this.current = current;
            this.isInLocal = isInLocal;
        }

        ThreadTransaction current() {
            return Objects.requireNonNull(current, "No distributed transaction");
        }

        @Override
        public boolean isRollbackOnly() {
            return current != null && current.transaction().rollbackCause().isPresent();
        }
    }
}
