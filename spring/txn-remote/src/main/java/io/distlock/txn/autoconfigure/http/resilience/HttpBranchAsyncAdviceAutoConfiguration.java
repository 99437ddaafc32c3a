package io.distlock.txn.autoconfigure.http.resilience;

import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.CallOrigin;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.concurrent.CompletionStage;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.env.Environment;

/**
 * Keeps the calls of a method in their transaction when a thread-pool bulkhead or an asynchronous retry of Resilience4j moves the method to
 * another thread. One advisor runs before Resilience4j's aspects, and one after them.
 */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass(name = "io.github.resilience4j.bulkhead.annotation.Bulkhead")
@ConditionalOnBean(BranchCaller.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class HttpBranchAsyncAdviceAutoConfiguration {

    private static final String ATTRIBUTE = Captured.class.getName();

    /** Follows the advice of {@code @DistributedTransaction}, which can suspend the transaction. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor httpBranchCapturingAdvisor(ObjectProvider<BranchCaller> caller, Environment environment) {
        int transactions = environment.getProperty(
                "distlock.txn.advisor-order", Integer.class, DistributedTransactionProperties.DEFAULT_ADVISOR_ORDER);
        return advisor(transactions + 1, invocation -> {
            if (invocation instanceof ProxyMethodInvocation proxied) {
                BranchCaller calls = caller.getObject();
                calls.origin()
                        .ifPresent(origin -> proxied.setUserAttribute(
                                ATTRIBUTE, new Captured(calls, origin, Thread.currentThread())));
            }
            return invocation.proceed();
        });
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor httpBranchCarryingAdvisor() {
        return advisor(Ordered.LOWEST_PRECEDENCE, invocation -> {
            if (invocation instanceof ProxyMethodInvocation proxied
                    && proxied.getUserAttribute(ATTRIBUTE) instanceof Captured captured
                    && !captured.thread().equals(Thread.currentThread())) {
                try (Scope carried = captured.caller().carry(captured.origin())) {
                    return invocation.proceed();
                }
            }
            return invocation.proceed();
        });
    }

    private static Advisor advisor(int order, MethodInterceptor advice) {
        DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(new AsynchronousMethods(), advice);
        advisor.setOrder(order);
        return advisor;
    }

    private record Captured(BranchCaller caller, CallOrigin origin, Thread thread) {}

    private static final class AsynchronousMethods extends StaticMethodMatcherPointcut {

        @Override
        public boolean matches(Method method, Class<?> targetClass) {
            return CompletionStage.class.isAssignableFrom(method.getReturnType())
                    && (isAnnotated(AopUtils.getMostSpecificMethod(method, targetClass)) || isAnnotated(targetClass));
        }

        private static boolean isAnnotated(AnnotatedElement element) {
            return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).stream()
                    .anyMatch(annotation -> annotation.getType().getName().startsWith("io.github.resilience4j."));
        }
    }
}
