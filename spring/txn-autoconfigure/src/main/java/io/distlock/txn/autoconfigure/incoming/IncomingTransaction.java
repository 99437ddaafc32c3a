package io.distlock.txn.autoconfigure.incoming;

import io.distlock.concurrent.Waits;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.EarlierCalls;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.manager.CalledMethods;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.DistributedTransactionManager;
import io.distlock.txn.autoconfigure.manager.ExistingTransactionDefinition;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.Rejections;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.manager.TransactionInDoubtException;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.conflict.RowChanges;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.RequiredWrites;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.remote.RemoteBranch;
import io.distlock.txn.remote.RemoteCallException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The transaction of one incoming call. It runs the handler, votes, and leaves the after-callbacks to its {@link CallCompletion}. For Spring
 * it is an ordinary transaction, whose commit prepares it. The methods of {@link AdoptingTransaction} are thread-safe.
 */
final class IncomingTransaction implements AdoptingTransaction, IncomingCall {

    private static final Logger log = LoggerFactory.getLogger(IncomingTransaction.class);
    private static final int REDIRECTION = 300;
    private static final int SERVER_ERROR = 500;

    private final RunningEngine engine;
    private final RemoteBranch branch;
    private final IncomingRequest request;
    private final boolean knowsEarlierWrites;
    private final SubordinateTransaction delegate;
    private final CallSupport support;
    private final CallCompletion callbacks;
    private final OutermostMethod methods;

    private volatile @Nullable String answer;
    private volatile boolean hasWrittenAfterRollback;
    private int responseStatus = SERVER_ERROR; // confined to the thread of the call

    /** To be created on the thread of the call. */
    IncomingTransaction(RunningEngine engine, RemoteBranch branch, IncomingRequest request, CallSupport support) {
        this.engine = engine;
        this.branch = branch;
        this.request = request;
        this.knowsEarlierWrites = branch.checkWrites(support.dependentCalls(), request.writes(), request.handler());
        this.delegate = branch.subordinate();
        this.support = support;
        this.callbacks =
                new CallCompletion(delegate, engine.calls(), support.xa().get());
        this.methods = new OutermostMethod(this, support.warnings());
    }

    IncomingBranches.Done run(IncomingBranches.Work work) {
        DistributedTransactionManager manager = support.manager().get();
        TransactionStatus status = manager.getTransaction(new ExistingTransactionDefinition(engine, this));
        Optional<Throwable> failure = handle(work);
        failure.ifPresent(details()::setException);
        failure.filter(any -> failureDooms(branch, SERVER_ERROR)).ifPresent(branch::failed);
        if (responseStatus >= REDIRECTION) {
            requiredWrites().failureReported();
        }
        String vote = vote(manager, status);
        callbacks.leave(support.watcher());
        Stream.concat(failure.stream(), rollbackCause().stream()).forEach(cause -> Rejections.record(this, cause));
        rollbackCause().ifPresentOrElse(this::logRollback, this::logFailure);
        return new IncomingBranches.Done(vote, branch.writesHeader(causeForCallers()), failure);
    }

    /** Empty if nothing was thrown, and the call does not roll back. */
    private String causeForCallers() {
        return details()
                .exception()
                .or(this::rollbackCause)
                .map(cause -> writes().rejection().orElseGet(() -> ClientVisibleCause.of(cause)))
                .orElse("");
    }

    /** An error response is often an ordinary business result. A successful one hides the rollback. */
    private void logRollback(Throwable cause) {
        // The caller's timeout can come first, and would hide what the handler was waiting for.
        Optional<Throwable> thrown = details().exception().filter(exception -> !exception.equals(cause));
        String call = OutsideText.of(request.description());
        String reason = Printable.of(cause)
                + thrown.map(exception -> "; the handler threw " + Printable.of(exception))
                        .orElse("");
        String handler = request.handler().get();
        boolean hasWarned = responseStatus < REDIRECTION
                && writes().rejection().isEmpty() // the handler is not to blame for a rejection
                && problems()
                        .application()
                        .warn(
                                CallProblem.HIDDEN_ROLLBACK,
                                new Detail(call),
                                new Detail(branch()),
                                new Detail(reason),
                                handler.isEmpty() ? "its handler" : handler);
        if (!hasWarned) {
            log.info("{} votes to roll back branch {}: {}", call, branch(), reason);
        }
    }

    /** Logs an exception whose message the callers do not see, because no other log line has the transaction's ID. */
    private void logFailure() {
        details()
                .exception()
                .filter(exception -> responseStatus >= SERVER_ERROR || !ClientVisibleCause.hasDetail(exception))
                .ifPresent(exception -> log.atInfo().log(() -> "%s failed without changes in branch %s: %s"
                        .formatted(OutsideText.of(request.description()), branch(), Printable.of(exception))));
    }

    /** Whether a failed call votes no. One that wrote nothing votes read-only, unless its status hides the failure. */
    static boolean failureDooms(RemoteBranch branch, int status) {
        return status < REDIRECTION
                || ConnectionWork.current().mayHaveWritten(!branch.isUntouched(), status >= SERVER_ERROR);
    }

    private Optional<Throwable> handle(IncomingBranches.Work work) {
        Future<?> deadline = limit(remaining(), "The incoming call");
        try (Scope alone = ConnectionWork.current().enterHandler()) {
            TransactionSynchronizationManager.bindResource(EarlierCalls.class, callbacks);
            support.watcher().requireCapacity();
            int status = work.run();
            responseStatus = status;
            if (status >= REDIRECTION && failureDooms(branch, status)) {
                branch.failed(new RemoteCallException("The response has status " + status));
            }
            return Optional.empty();
        } catch (Throwable e) {
            return Optional.of(e);
        } finally {
            deadline.cancel(false);
            TransactionSynchronizationManager.unbindResourceIfPossible(EarlierCalls.class);
        }
    }

    /** Ends the transaction through Spring, which runs the before-callbacks and closes the sessions. */
    private String vote(DistributedTransactionManager manager, TransactionStatus status) {
        try {
            methods.beforeVote();
        } catch (RuntimeException e) {
            setRollbackOnly(e);
        }
        try {
            if (rollbackCause().isPresent()) {
                manager.rollback(status);
            } else {
                manager.commit(status);
            }
        } catch (TransactionInDoubtException prepared) {
            // Spring has no other way to end a transaction without reporting a commit to its listeners.
            log.trace("Branch {} waits for the decision", branch());
        } catch (RuntimeException e) {
            log.warn("Branch of {} rolls back: {}", id(), OutsideText.of(e));
        }
        return Objects.requireNonNullElseGet(answer, this::finish);
    }

    private boolean isUndone() {
        return ConnectionWork.current().isUndone()
                || (methods.isIndependentWorkUndone()
                        && ThreadTransaction.current()
                                .filter(ThreadTransaction::mayHaveWritten)
                                .isEmpty());
    }

    /** A step or writing call that follows a rollback shows that the handler has continued its work, as a later statement does. */
    private void branchPrepared() {
        if (ThreadTransaction.current()
                        .filter(thread -> thread.transaction().equals(this))
                        .isPresent()
                && ConnectionWork.current().isUndone()) {
            hasWrittenAfterRollback = true;
        }
    }

    private String finish() {
        return Waits.join(branch.finish());
    }

    @Override
    public BranchId branch() {
        return delegate.branch();
    }

    @Override
    public boolean isFirst() {
        return branch.isFirst();
    }

    @Override
    public boolean knowsEarlierWrites() {
        return knowsEarlierWrites;
    }

    @Override
    public Future<?> limit(Duration timeout, String method) {
        return support.watcher()
                .schedule(
                        () -> delegate.timeOut(new TransactionTimedOutException(
                                "%s exceeded its timeout of %d ms".formatted(method, timeout.toMillis()))),
                        timeout);
    }

    @Override
    public RowChanges.Count remainingWrites() {
        return ConnectionWork.current().rowChanges().plus(new RowChanges.Count(delegate.preparedOwnBranches(), 0));
    }

    @Override
    public CalledMethods methods() {
        return methods;
    }

    /** Prepares and votes. The outcome is in doubt then, unless the vote is no. */
    @Override
    public Outcome commit() {
        delegate.writes().workEnded();
        if (delegate.rollbackCause().isEmpty()) {
            if (responseStatus < REDIRECTION && !hasWrittenAfterRollback && isUndone()) {
                delegate.writes().undone(ConnectionWork.current().isStatementUndone());
            }
            if (ConnectionWork.current().runsLocalTransactions()) {
                support.warnings().checkCallbacks(problems()); // theirs have only just been registered
            }
            callbacks.beforeVote();
        }
        answer = finish();
        Outcome outcome = delegate.settledOutcome().orElseThrow();
        if (outcome instanceof Outcome.InDoubt) {
            callbacks.voted();
        }
        return outcome;
    }

    @Override
    public Outcome rollback() {
        if (delegate.rollbackCause().isEmpty()) {
            delegate.setRollbackOnly(new TransactionRolledBackException("Its work was rolled back"));
        }
        return commit();
    }

    @Override
    public TransactionId id() {
        return delegate.id();
    }

    @Override
    public TransactionOptions options() {
        return delegate.options();
    }

    @Override
    public Duration remaining() {
        return delegate.remaining();
    }

    @Override
    public BranchId enlist(String participant) {
        return delegate.enlist(participant);
    }

    @Override
    public BranchId enlistCall(String participant) {
        return delegate.enlistCall(participant);
    }

    @Override
    public void discarded(BranchId call, Throwable cause) {
        delegate.discarded(call, cause);
    }

    @Override
    public DatabaseWrites writes() {
        return delegate.writes();
    }

    @Override
    public RequiredWrites requiredWrites() {
        return delegate.requiredWrites();
    }

    @Override
    public TransactionDetails details() {
        return delegate.details();
    }

    @Override
    public TransactionProblems problems() {
        return delegate.problems();
    }

    @Override
    public boolean spansServices() {
        return delegate.spansServices();
    }

    @Override
    public int pendingBranches() {
        return delegate.pendingBranches();
    }

    @Override
    public Optional<Outcome> settledOutcome() {
        return delegate.settledOutcome();
    }

    @Override
    public void prepared(BranchId of) {
        delegate.prepared(of);
        branchPrepared();
    }

    @Override
    public void failed(BranchId of, Throwable cause) {
        delegate.failed(of, cause);
    }

    @Override
    public void answered(BranchId called, List<VotedBranch> votes) {
        delegate.answered(called, votes);
        if (!VotedBranch.areReadOnly(votes)) {
            branchPrepared();
        }
    }

    @Override
    public void setRollbackOnly(Throwable cause) {
        delegate.setRollbackOnly(cause);
    }

    @Override
    public Optional<Throwable> rollbackCause() {
        return delegate.rollbackCause();
    }

    @Override
    public CompletionStage<Outcome> completion() {
        return delegate.completion();
    }
}
