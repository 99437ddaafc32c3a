package io.distlock.txn.autoconfigure.http;

import io.distlock.concurrent.Waits;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.manager.CallWarnings;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.OutermostMethod;
import io.distlock.txn.autoconfigure.outcome.BranchWatcher;
import io.distlock.txn.autoconfigure.outcome.CallCompletion;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.remote.RemoteBranch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionTimedOutException;

/**
 * The work for a call of another service, in the form of a transaction that Spring's template can end: to commit it is to prepare it and
 * to vote. Thread-safe.
 */
final class BranchTransaction implements AdoptingTransaction, IncomingCall {

    private final RemoteBranch branch;
    private final SubordinateTransaction delegate;
    private final CallCompletion callbacks;
    private final BranchWatcher watcher;
    private final OutermostMethod outermostMethod;
    private volatile @Nullable String answer;

    BranchTransaction(RemoteBranch branch, CallCompletion callbacks, BranchWatcher watcher, CallWarnings warnings) {
        this.outermostMethod = new OutermostMethod(this, warnings);
        this.branch = branch;
        this.delegate = branch.subordinate();
        this.callbacks = callbacks;
        this.watcher = watcher;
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
    public Future<?> limit(Duration timeout, String method) {
        return watcher.schedule(
                () -> delegate.timeOut(new TransactionTimedOutException(
                        "%s exceeded its timeout of %d ms".formatted(method, timeout.toMillis()))),
                timeout);
    }

    @Override
    public OutermostMethod outermostMethod() {
        return outermostMethod;
    }

    /** What to answer, of which there is nothing before it has ended. */
    Optional<String> answer() {
        return Optional.ofNullable(answer);
    }

    /** Prepares and votes. The outcome is in doubt then, unless the vote is no. */
    @Override
    public Outcome commit() {
        if (delegate.rollbackCause().isEmpty()) {
            callbacks.beforeVote();
        }
        answer = Waits.join(branch.finish());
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
    public boolean spansServices() {
        return delegate.spansServices();
    }

    @Override
    public Optional<Outcome> settledOutcome() {
        return delegate.settledOutcome();
    }

    @Override
    public void prepared(BranchId of) {
        delegate.prepared(of);
    }

    @Override
    public void failed(BranchId of, Throwable cause) {
        delegate.failed(of, cause);
    }

    @Override
    public void answered(BranchId called, List<VotedBranch> votes) {
        delegate.answered(called, votes);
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
