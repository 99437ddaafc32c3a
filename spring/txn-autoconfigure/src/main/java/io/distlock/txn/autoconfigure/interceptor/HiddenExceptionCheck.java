package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.conflict.RowChanges;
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

    private static final String LAST_RUN = HiddenExceptionCheck.class.getName();

    private final ThreadTransaction thread;
    private final String method;
    private final String exception;

    /**
     * How the body's last run ended.
     *
     * @param writes the writes before any retry or fallback that has succeeded. The first run counts even if it returned, because its local
     *     commit can still fail.
     */
    private record Run(@Nullable Throwable thrown, Writes writes) {}

    /** The counts of the application's own writing statements, and of its messages, steps and calls. */
    private record Writes(int statements, int others) {

        static Writes current() {
            return ThreadTransaction.current()
                    .map(thread -> new Writes(thread.work().writeCount(), thread.otherWriteCount()))
                    .orElseGet(() -> new Writes(0, 0));
        }
    }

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
        try {
            Object result = invocation.proceed();
            Writes writes =
                    proxied.getUserAttribute(LAST_RUN) instanceof Run earlier ? earlier.writes() : Writes.current();
            proxied.setUserAttribute(LAST_RUN, new Run(null, writes));
            return result;
        } catch (Throwable failure) {
            proxied.setUserAttribute(LAST_RUN, new Run(failure, Writes.current()));
            throw failure;
        }
    }

    /** Called when all advice inside the transaction has returned normally. */
    static void returned(MethodInvocation invocation, @Nullable Class<?> targetClass, TransactionAttribute rules) {
        if (!(invocation instanceof ProxyMethodInvocation proxied
                && proxied.getUserAttribute(LAST_RUN) instanceof Run run)) {
            return;
        }
        ThreadTransaction.current().ifPresent(thread -> {
            Throwable thrown = run.thrown();
            if (rollsBackSilently() && hasWrittenSince(run.writes(), thread)) {
                thread.problems()
                        .report(
                                TransactionProblem.WRITE_AFTER_ROLLBACK,
                                ClassUtils.getQualifiedMethodName(invocation.getMethod(), targetClass));
            } else if (thrown != null && rules.rollbackOn(thrown)) {
                String method = ClassUtils.getQualifiedMethodName(invocation.getMethod(), targetClass);
                String exception = thrown.getClass().getName();
                thread.joined(LAST_RUN + method, () -> new HiddenExceptionCheck(thread, method, exception));
            }
        });
    }

    private static boolean hasWrittenSince(Writes before, ThreadTransaction thread) {
        ConnectionWork work = thread.work();
        return thread.otherWriteCount() > before.others()
                || (work.writeCount() > before.statements()
                        && !work.rowChanges().equals(RowChanges.Count.NONE));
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
