package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.LockKey;
import io.distlock.lock.interceptor.call.SpringAfterTransaction;
import io.distlock.spring.ActiveSynchronizations;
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
    public void bind(LockKey key, OptimisticAttempt attempt, OptimisticAttempts attempts) {
        Attempts present =
                ActiveSynchronizations.find(Attempts.class, each -> each.owner().equals(attempts));
        if (present == null) {
            present = new Attempts(attempts, attempts.new OfTransaction());
            DeferredCommit.register(present);
        }
        present.all().join(key, attempt);
    }

    /** One for all attempts of a transaction, because Spring notifies each synchronization whenever another transaction begins. */
    private record Attempts(OptimisticAttempts owner, OptimisticAttempts.OfTransaction all)
            implements TransactionSynchronization, IsolationGuard, AutoCloseable {

        @Override
        public boolean needsOutcome() {
            return true;
        }

        /** The transaction completes on another thread, so later commits of this one must not concern the attempts. */
        @Override
        public void close() {
            all.suspend();
        }

        @Override
        public void suspend() {
            all.suspend();
        }

        @Override
        public void resume() {
            all.resume();
        }

        @Override
        public void afterCompletion(int status) {
            all.end(status != STATUS_UNKNOWN);
        }
    }
}
