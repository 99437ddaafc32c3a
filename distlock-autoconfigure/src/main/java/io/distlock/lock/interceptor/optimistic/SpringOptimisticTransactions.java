package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.interceptor.call.SpringAfterTransaction;
import io.distlock.spring.DeferredCommit;
import io.distlock.spring.IsolationGuard;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionSynchronization;

/** Follows the transactions that Spring binds to threads. Thread-safe. */
final class SpringOptimisticTransactions implements OptimisticTransactions {

    private final AnnotationTransactionAttributeSource attributes = new AnnotationTransactionAttributeSource(false);

    @Override
    public boolean isJoinedBy(MethodInvocation invocation) {
        return DeferredCommit.isTransactionActive()
                && SpringAfterTransaction.propagations(invocation)
                        .noneMatch(propagation -> propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    }

    @Override
    public boolean begins(Method method, Class<?> targetClass) {
        TransactionAttribute attribute = attributes.getTransactionAttribute(method, targetClass);
        return attribute != null
                && switch (attribute.getPropagationBehavior()) {
                    case TransactionDefinition.PROPAGATION_REQUIRED,
                            TransactionDefinition.PROPAGATION_REQUIRES_NEW,
                            TransactionDefinition.PROPAGATION_NESTED -> true;
                    default -> false;
                };
    }

    @Override
    public boolean isReadOnly(MethodInvocation invocation) {
        Object target = invocation.getThis();
        TransactionAttribute attribute = attributes.getTransactionAttribute(
                invocation.getMethod(), target == null ? null : AopUtils.getTargetClass(target));
        return attribute != null && attribute.isReadOnly();
    }

    @Override
    public void bind(OptimisticCallInTransaction call) {
        DeferredCommit.register(new Attempt(call));
    }

    private record Attempt(OptimisticCallInTransaction call)
            implements TransactionSynchronization, IsolationGuard, AutoCloseable {

        @Override
        public boolean needsOutcome() {
            return true;
        }

        /** The transaction completes on another thread, so later commits of this one must not concern the attempt. */
        @Override
        public void close() {
            call.suspended();
        }

        @Override
        public void suspend() {
            call.suspended();
        }

        @Override
        public void resume() {
            call.resumed();
        }

        @Override
        public void afterCompletion(int status) {
            call.transactionEnded(status != STATUS_UNKNOWN);
        }
    }
}
