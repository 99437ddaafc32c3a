package io.distlock.txn.autoconfigure;

import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.TransactionListener;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells each step of a transaction at DEBUG, by its id. The first is on the thread of the caller, so that it has the id of a trace. */
final class TransactionLog implements TransactionListener {

    private static final Logger log = LoggerFactory.getLogger(TransactionLog.class);

    @Override
    public void begun(Transaction transaction) {
        log.debug(
                "Transaction {} begins: '{}'",
                transaction.id(),
                transaction.options().name());
    }

    @Override
    public void phaseEnded(Transaction transaction, Phase phase, Duration duration) {
        log.debug("Transaction {}: {} took {} ms", transaction.id(), phase, duration.toMillis());
    }

    @Override
    public void callFailed(Transaction transaction, String call, Throwable failure) {
        log.debug("Transaction {}: {} failed: {}", transaction.id(), call, OutsideText.of(failure));
    }

    @Override
    public void announced(Transaction transaction, Outcome outcome) {
        log.debug("Transaction {}: {}", transaction.id(), outcome.getClass().getSimpleName());
    }

    @Override
    public void completed(Transaction transaction, Outcome outcome) {
        log.debug("Transaction {}: all branches have ended", transaction.id());
    }
}
