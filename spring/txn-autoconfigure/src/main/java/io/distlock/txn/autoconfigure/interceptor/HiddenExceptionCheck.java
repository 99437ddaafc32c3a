package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.AdoptingTransaction;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.AbstractTransactionStatus;
import org.springframework.util.ClassUtils;

/**
 * Reports a transaction that commits or loses writes after advice inside it has hidden the exception of an annotated method. The exception is
 * kept in an attribute of the invocation, which its clones share. Confined to the thread of the transaction.
 */
final class HiddenExceptionCheck implements JoinedResource {

    private static final String LAST_FAILURE = HiddenExceptionCheck.class.getName();

    private final ThreadTransaction thread;
    private final String method;
    private final String exception;

    /** How the body's last run ended, and how many statements had written by then. */
    private record Failure(Throwable thrown, int writeCount) {}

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
            proxied.setUserAttribute(
                    LAST_FAILURE, new Failure(failure, ConnectionWork.current().writeCount()));
            throw failure;
        }
    }

    /** Called when all advice inside the transaction has returned normally. */
    static void returned(MethodInvocation invocation, @Nullable Class<?> targetClass, TransactionAttribute rules) {
        if (!(invocation instanceof ProxyMethodInvocation proxied
                && proxied.getUserAttribute(LAST_FAILURE) instanceof Failure failure)) {
            return;
        }
        String method = ClassUtils.getQualifiedMethodName(invocation.getMethod(), targetClass);
        String exception = failure.thrown().getClass().getName();
        ThreadTransaction.current().ifPresent(thread -> {
            if (thread.work().writeCount() > failure.writeCount() && rollsBackSilently()) {
                thread.problems().report(TransactionProblem.LOST_FALLBACK_WRITE, method, new Detail(exception));
            } else if (rules.rollbackOn(failure.thrown())) {
                thread.joined(LAST_FAILURE + method, () -> new HiddenExceptionCheck(thread, method, exception));
            }
        });
    }

    /** The method's own {@code @Transactional} has rolled back, so Spring ends the distributed transaction without an exception. */
    private static boolean rollsBackSilently() {
        return TransactionAspectSupport.currentTransactionStatus() instanceof AbstractTransactionStatus status
                && status.isNewTransaction()
                && status.isLocalRollbackOnly();
    }

    @Override
    public void beforeVotes() {
        if (thread.transaction() instanceof AdoptingTransaction transaction
                && thread.work().commitsChanges(transaction)) {
            thread.problems().reportAtCommit(TransactionProblem.HIDDEN_EXCEPTION, method, new Detail(exception));
        }
    }
}
