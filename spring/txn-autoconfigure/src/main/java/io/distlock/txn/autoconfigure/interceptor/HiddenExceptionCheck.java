package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.ClassUtils;

/**
 * Reports a transaction that commits writes after advice inside it has hidden the exception of an annotated method. The exception is kept in
 * an attribute of the invocation, which its clones share. Confined to the thread of the transaction.
 */
final class HiddenExceptionCheck implements JoinedResource {

    private static final String LAST_FAILURE = HiddenExceptionCheck.class.getName();

    private final ThreadTransaction thread;
    private final String method;
    private final String exception;

    private HiddenExceptionCheck(ThreadTransaction thread, String method, String exception) {
        this.thread = thread;
        this.method = method;
        this.exception = exception;
    }

    /** Runs the method's body, and records how this run ends. */
    static @Nullable Object runBody(MethodInvocation invocation) throws Throwable {
        if (!(invocation instanceof ProxyMethodInvocation proxied)) {
            return invocation.proceed();
        }
        proxied.setUserAttribute(LAST_FAILURE, null);
        try {
            return invocation.proceed();
        } catch (Throwable failure) {
            proxied.setUserAttribute(LAST_FAILURE, failure);
            throw failure;
        }
    }

    /** Called when all advice inside the transaction has returned normally. */
    static void returned(MethodInvocation invocation, @Nullable Class<?> targetClass, TransactionAttribute rules) {
        if (invocation instanceof ProxyMethodInvocation proxied
                && proxied.getUserAttribute(LAST_FAILURE) instanceof Throwable failure
                && rules.rollbackOn(failure)) {
            String method = ClassUtils.getQualifiedMethodName(invocation.getMethod(), targetClass);
            String exception = failure.getClass().getName();
            ThreadTransaction.current()
                    .ifPresent(thread -> thread.joined(
                            LAST_FAILURE + method, () -> new HiddenExceptionCheck(thread, method, exception)));
        }
    }

    @Override
    public void beforeVotes() {
        if (thread.transaction() instanceof AdoptingTransaction transaction
                && thread.work().commitsChanges(transaction)) {
            thread.problems().reportAtCommit(TransactionProblem.HIDDEN_EXCEPTION, method, new Detail(exception));
        }
    }
}
