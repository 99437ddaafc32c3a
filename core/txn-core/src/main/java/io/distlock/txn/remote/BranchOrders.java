package io.distlock.txn.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.StoreCheck;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes each command of another service to its handler. Thread-safe. */
final class BranchOrders {

    private static final Logger log = LoggerFactory.getLogger(BranchOrders.class);

    private final CommitHandler commits;
    private final StoreCheckHandler storeChecks;
    private final RollbackHandler rollbacks;
    private final StatusHandler statuses;

    BranchOrders(BranchCalls calls, IncomingCalls incomingCalls, LongSupplier nanoTime) {
        StoreVisits visits = new StoreVisits(calls, incomingCalls);
        MissingStores missingStores = new MissingStores(calls, nanoTime);
        this.commits = new CommitHandler(calls, incomingCalls, visits, missingStores);
        this.storeChecks = new StoreCheckHandler(calls, visits, missingStores);
        this.rollbacks = new RollbackHandler(calls, incomingCalls, visits, nanoTime);
        this.statuses = new StatusHandler(calls, incomingCalls, visits);
    }

    /** A failure results in {@code UNFINISHED}, so that the sender retries. */
    CompletionStage<BranchOutcome> carryOut(BranchCommand command) {
        Optional<String> checkedCall = StoreCheck.callOf(command.branch());
        CompletionStage<BranchOutcome> outcome =
                switch (command.kind()) {
                    case COMMIT ->
                        checkedCall.isPresent()
                                ? storeChecks.check(command, checkedCall.get())
                                : commits.commit(command);
                    case ROLLBACK ->
                        checkedCall.isPresent()
                                ? completedFuture(BranchOutcome.ROLLED_BACK)
                                : rollbacks.rollback(command);
                    case STATUS -> statuses.status(command);
                };
        return outcome.exceptionally(failure -> {
            log.debug(
                    "{} of branch {}/{} failed and will be retried",
                    command.kind(),
                    command.transaction(),
                    command.branch(),
                    failure);
            return BranchOutcome.UNFINISHED;
        });
    }
}
