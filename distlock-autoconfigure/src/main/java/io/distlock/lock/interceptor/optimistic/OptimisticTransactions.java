package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.LockKey;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInvocation;

/** What optimistic locks have to know of transactions. Thread-safe. */
public interface OptimisticTransactions {

    /** For applications without Spring's transactions. */
    OptimisticTransactions NONE = new OptimisticTransactions() {

        @Override
        public boolean isJoinedBy(MethodInvocation invocation) {
            return false;
        }

        @Override
        public boolean begins(Method method, Class<?> targetClass) {
            return false;
        }

        @Override
        public boolean isReadOnly(MethodInvocation invocation) {
            return false;
        }

        @Override
        public void bind(LockKey key, OptimisticAttempt attempt, OptimisticAttempts attempts) {
            throw new IllegalStateException("There are no transactions");
        }
    };

    /** Whether the calling thread is in a transaction that the method does not suspend for one of its own. */
    boolean isJoinedBy(MethodInvocation invocation);

    /** Whether the method is declared to run in a transaction, and begins one where there is none. */
    boolean begins(Method method, Class<?> targetClass);

    /** Whether the method is declared to run in a read-only transaction. */
    boolean isReadOnly(MethodInvocation invocation);

    /** Ends the attempt with the active transaction. */
    void bind(LockKey key, OptimisticAttempt attempt, OptimisticAttempts attempts);
}
