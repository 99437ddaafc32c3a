package io.distlock.txn.autoconfigure.manager;

import io.distlock.spring.IsolationGuard;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Corrects a cache when a transaction has ended, before the application's callbacks and the release of locks. The application did not
 * register it, so an incoming call is not rejected if the outcome that it {@linkplain #needsOutcome needs} cannot be recorded.
 */
public interface CacheCallback extends TransactionSynchronization, IsolationGuard {

    @Override
    default int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
