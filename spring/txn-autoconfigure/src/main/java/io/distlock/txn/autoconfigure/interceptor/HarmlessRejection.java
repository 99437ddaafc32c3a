package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.txn.autoconfigure.joined.JoinedScope;
import java.util.Objects;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Lets an exception with which advice has rejected a call pass that call's transaction interceptors, as if {@code noRollbackFor} named it. A
 * rule would also match the same exception from the method's body. It extends Spring's class to reach the interceptor's state. Stateless.
 */
public final class HarmlessRejection extends TransactionAspectSupport {

    private static final String ATTRIBUTE = HarmlessRejection.class.getName();

    private HarmlessRejection() {}

    /** Records that the exception rejects this call, and that nothing of the call remains in an enclosing transaction. */
    public static void record(MethodInvocation invocation, RuntimeException rejection) {
        if (invocation instanceof ProxyMethodInvocation proxied) {
            proxied.setUserAttribute(ATTRIBUTE, rejection);
        }
    }

    /** Whether a rollback of this status would mark the transaction of a caller. */
    public static boolean participates(TransactionStatus status) {
        return !status.isNewTransaction() && !status.hasSavepoint();
    }

    /**
     * Ends the call's participation in an enclosing transaction without marking it, if the failure is the recorded one. It must run directly
     * inside the interceptor, which then finds nothing to complete.
     */
    @SuppressWarnings("ReferenceEquality") // an equal exception can come from another call
    public static void spareCaller(MethodInvocation invocation, Throwable failure) {
        if (invocation instanceof ProxyMethodInvocation proxied && proxied.getUserAttribute(ATTRIBUTE) == failure) {
            TransactionInfo info = Objects.requireNonNull(currentTransactionInfo());
            TransactionStatus status = info.getTransactionStatus();
            if (status != null && participates(status)) {
                info.newTransactionStatus(null);
                info.getTransactionManager().commit(status);
            } else if (status instanceof DefaultTransactionStatus own && own.isNewSynchronization()) {
                JoinedScope.methodSkipped();
            }
        }
    }
}
