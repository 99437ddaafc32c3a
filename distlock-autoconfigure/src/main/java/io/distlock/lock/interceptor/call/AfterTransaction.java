package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockRequest;
import org.aopalliance.intercept.MethodInvocation;

/** What locks have to know of the transactions of the calling thread. */
public interface AfterTransaction {

    /** For applications without Spring's transactions. */
    AfterTransaction NEVER = new AfterTransaction() {
        @Override
        public boolean isActive() {
            return false;
        }

        @Override
        public boolean endsWithin(MethodInvocation invocation) {
            return false;
        }

        @Override
        public boolean register(AnnotatedLock lock, Runnable leave, Runnable release) {
            return false;
        }
    };

    /** Throws if a busy lock may be held by an earlier call of this thread's distributed transaction. */
    default void rejectIfHeldByEarlierCall(LockRequest request) {}

    /** Throws if the lock has to last until the end of a transaction that the application has bound, which Spring does not see. */
    default void rejectUnderBinding(LockedCall call, AnnotatedLock lock) {}

    /** Lets such a transaction roll back if the application releases the handle before the commit. */
    default void watchUnderBinding(LockHandle handle) {}

    /** Whether the thread works in a transaction. */
    boolean isActive();

    /** Whether that transaction is not read-only. */
    default boolean isWriting() {
        return false;
    }

    /** Whether the method works outside the active transaction. */
    default boolean isSuspendedBy(MethodInvocation invocation) {
        return false;
    }

    /**
     * Whether the method is about to begin a transaction that ends before the method returns to its caller, so that nothing has to wait
     * for another one.
     */
    boolean endsWithin(MethodInvocation invocation);

    /**
     * Runs both actions after the active transaction, however that ends.
     *
     * @param leave ends what the lock means to this thread, and runs on it
     * @param release gives the lock back; where the transaction ends later than the work of this thread, it runs on another one
     * @return false if there is no transaction; nothing runs then
     */
    boolean register(AnnotatedLock lock, Runnable leave, Runnable release);
}
