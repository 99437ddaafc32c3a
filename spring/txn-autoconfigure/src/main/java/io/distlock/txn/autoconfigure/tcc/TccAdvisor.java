package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.tcc.TccAnnotations;
import io.distlock.txn.tcc.TccBean;
import io.distlock.txn.tcc.TryAttempts;
import io.distlock.txn.tcc.TryCall;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AbstractPointcutAdvisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.util.ClassUtils;

/** Runs tries in branches of the current transaction. Looks everything up with the first call. Thread-safe. */
final class TccAdvisor extends AbstractPointcutAdvisor implements MethodInterceptor {

    private static final long serialVersionUID = 1L;

    private final transient Pointcut pointcut = new TryPointcut();
    private final transient Supplier<TccBeans> beans;
    private final transient Supplier<? extends TransactionCoordinator> coordinator;
    private final transient TryCallbacks callbacks;

    /** @param order after that of distributed transactions, before that of {@code @Transactional} */
    TccAdvisor(
            int order,
            Supplier<TccBeans> beans,
            Supplier<? extends TransactionCoordinator> coordinator,
            TryCallbacks callbacks) {
        setOrder(order);
        this.beans = beans;
        this.coordinator = coordinator;
        this.callbacks = callbacks;
    }

    @Override
    public Pointcut getPointcut() {
        return pointcut;
    }

    @Override
    public Advice getAdvice() {
        return this;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis(), "target"));
        Method method = AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
        TransactionCoordinator transactions = coordinator.get();
        Optional<Transaction> distributed = transactions.current().map(RunningStep::enclosing);
        TccBean bean = beans.get().of(type);
        Optional<TryAttempts> retried = RetriedTryAdvisor.attemptsOf(invocation, transactions);
        TryCall call = arguments -> {
            Transaction transaction = distributed.orElseThrow();
            boolean hasLocalTransaction = callbacks.hasLocalTransaction(type);
            if (hasLocalTransaction) {
                new RunningTry(transaction).register();
            }
            int writes = ConnectionWork.current().writeCount();
            RunningStep step =
                    new RunningStep(type.getName() + "." + method.getName(), transaction, hasLocalTransaction);
            TransactionProblems problems = TransactionProblems.of(transaction);
            Object result;
            try (TransactionCoordinator.Scope running = step.enter()) {
                result = proceed(invocation, arguments);
            } catch (Exception e) {
                boolean mayContinue =
                        retried.isPresent() || !transaction.options().rollbackOnBranchFailure();
                boolean cancelsTwice = step.end().isPresent() && !hasLocalTransaction;
                if (step.hasBranches() && mayContinue && !cancelsTwice) {
                    problems.reportAtCommit(TccProblem.BRANCHES_OF_FAILED_TRY, step.name());
                }
                throw e;
            }
            // The try itself fails. A rejection at the distributed commit would call cancel, and so cause the loss.
            step.end()
                    .filter(any -> hasLocalTransaction)
                    .ifPresent(service -> problems.report(TccProblem.REMOTE_WRITES, step.name(), service));
            if (!hasLocalTransaction
                    && ConnectionWork.current().writeCount() > writes
                    && RunningTry.current().isEmpty()) {
                warnOfJoinedWrites(type, method);
            }
            callbacks.check(type, method);
            RunningStep.current().ifPresent(outer -> outer.branchPrepared(transaction));
            return result;
        };
        if (retried.isPresent()) {
            return retried.get().run(bean, method, invocation.getArguments(), call);
        }
        if (distributed.isEmpty()) {
            return bean.call(transactions, method, invocation.getArguments(), call); // rejects it
        }
        try (TryAttempts attempt = new TryAttempts(distributed.get())) {
            return attempt.run(bean, method, invocation.getArguments(), call);
        }
    }

    /** Suspending the caller's transaction instead would make such a try wait for the caller's rows. */
    private void warnOfJoinedWrites(Class<?> type, Method method) {
        ThreadTransaction.current()
                .orElseThrow()
                .problems()
                .reportAtCommit(TccProblem.JOINED_WRITES, type.getName(), method.getName());
    }

    @SuppressWarnings("NullAway") // arguments may be null
    private static @Nullable Object proceed(MethodInvocation invocation, @Nullable Object[] arguments)
            throws Exception {
        ((ProxyMethodInvocation) invocation).setArguments(arguments);
        try {
            return invocation.proceed();
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class TryPointcut extends StaticMethodMatcherPointcut {

        TryPointcut() {
            setClassFilter(type -> TccAnnotations.isParticipant(ClassUtils.getUserClass(type)));
        }

        @Override
        public boolean matches(Method method, Class<?> targetClass) {
            return TccAnnotations.isTry(
                    ClassUtils.getUserClass(targetClass), AopUtils.getMostSpecificMethod(method, targetClass));
        }
    }
}
