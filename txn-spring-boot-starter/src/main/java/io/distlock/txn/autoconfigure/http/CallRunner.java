package io.distlock.txn.autoconfigure.http;

import io.distlock.concurrent.Waits;
import io.distlock.spring.EarlierCalls;
import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.manager.CallWarnings;
import io.distlock.txn.autoconfigure.manager.DistributedTransactionManager;
import io.distlock.txn.autoconfigure.manager.ExistingTransactionDefinition;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.TransactionInDoubtException;
import io.distlock.txn.autoconfigure.outcome.BranchWatcher;
import io.distlock.txn.autoconfigure.outcome.CallCompletion;
import io.distlock.txn.autoconfigure.outcome.XaBranches;
import io.distlock.txn.remote.RemoteBranch;
import io.distlock.txn.remote.RemoteCallException;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs the handler of an incoming call in its transaction, and votes. Thread-safe. */
record CallRunner(
        Supplier<DistributedTransactionManager> manager,
        Supplier<Optional<XaBranches>> xa,
        BranchWatcher watcher,
        StrictMode strict,
        CallWarnings warnings) {

    private static final Logger log = LoggerFactory.getLogger(CallRunner.class);
    private static final int REDIRECTION = 300;
    private static final int SERVER_ERROR = 500;

    IncomingBranches.Done run(RunningEngine engine, RemoteBranch branch, IncomingBranches.Work work) {
        CallCompletion callbacks = new CallCompletion(branch.subordinate(), engine.calls(), xa.get(), strict);
        BranchTransaction transaction = new BranchTransaction(branch, callbacks, watcher, warnings);
        TransactionStatus status = manager.get().getTransaction(new ExistingTransactionDefinition(engine, transaction));
        Optional<Throwable> failure = handle(branch, transaction, callbacks, work);
        failure.ifPresent(branch::failed);
        try {
            beforeVote(transaction);
            if (transaction.rollbackCause().isPresent()) {
                manager.get().rollback(status);
            } else {
                manager.get().commit(status);
            }
        } catch (TransactionInDoubtException voted) {
            log.trace("Branch {} waits for the decision", transaction.branch());
        } catch (RuntimeException e) {
            log.warn("Branch of {} rolls back: {}", transaction.id(), OutsideText.of(e));
        }
        callbacks.leave(watcher);
        return new IncomingBranches.Done(transaction.answer().orElseGet(() -> Waits.join(branch.finish())), failure);
    }

    private static void beforeVote(BranchTransaction transaction) {
        try {
            transaction.outermostMethod().beforeVote();
        } catch (RuntimeException e) {
            transaction.setRollbackOnly(e);
        }
    }

    private Optional<Throwable> handle(
            RemoteBranch branch, IncomingCall call, EarlierCalls earlier, IncomingBranches.Work work) {
        Future<?> deadline = call.limit(call.remaining(), "The incoming call");
        try {
            TransactionSynchronizationManager.bindResource(EarlierCalls.class, earlier);
            watcher.requireCapacity();
            int status = work.run();
            if (status >= SERVER_ERROR || (status >= REDIRECTION && !branch.isUntouched())) {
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
}
