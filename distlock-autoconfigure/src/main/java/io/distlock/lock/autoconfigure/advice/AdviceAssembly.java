package io.distlock.lock.autoconfigure.advice;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.interceptor.LockAdviceParts;
import io.distlock.lock.interceptor.LockManagers;
import io.distlock.lock.interceptor.call.WorkObserver;
import io.distlock.lock.interceptor.call.WorkThreads;
import io.distlock.lock.interceptor.operation.LockOperationSource;
import io.distlock.lock.interceptor.optimistic.ConflictRetries;
import io.distlock.lock.interceptor.optimistic.OptimisticSupport;
import io.distlock.lock.interceptor.optimistic.SpringTransactions;
import io.distlock.lock.interceptor.optimistic.VersionManagers;
import io.distlock.lock.interceptor.session.SessionCaches;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.spel.ExpressionVariables;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;
import org.springframework.core.task.TaskDecorator;
import org.springframework.util.function.SingletonSupplier;

/** Puts the advice together. Makes no bean: what the advice needs is looked up when it needs it. */
final class AdviceAssembly {

    private AdviceAssembly() {}

    static LockAdviceParts of(BeanFactory beans, Environment environment) {
        ObjectProvider<DistlockProperties> properties = beans.getBeanProvider(DistlockProperties.class);
        ObjectProvider<LockManagers> managers = beans.getBeanProvider(LockManagers.class);
        ObjectProvider<WorkObserver> observers = beans.getBeanProvider(WorkObserver.class);
        ObjectProvider<TaskDecorator> decorators = beans.getBeanProvider(TaskDecorator.class);
        Problems problems = ApplicationProblems.of(beans);
        SessionCaches sessions = new SessionCaches(beans);
        return new LockAdviceParts(
                SingletonSupplier.of(managers::getObject),
                optimistic(beans, sessions),
                new LockOperationSource(
                        name -> properties.getObject().settings(name),
                        environment::resolveRequiredPlaceholders,
                        SpringTransactions.optimistic()::begins,
                        ExpressionVariables.of(beans),
                        problems),
                WorkThreads.create(work -> decorated(work, decorators)),
                SingletonSupplier.of(() -> observers.getIfAvailable(() -> WorkObserver.NONE)),
                sessions,
                problems);
    }

    private static OptimisticSupport optimistic(BeanFactory beans, SessionCaches sessions) {
        ObjectProvider<VersionManagers> versions = beans.getBeanProvider(VersionManagers.class);
        ObjectProvider<ConflictRetries> retries = beans.getBeanProvider(ConflictRetries.class);
        OptimisticSupport support =
                OptimisticSupport.of(store -> versions.getObject().get(store), sessions);
        ConflictRetries ours = support.retries();
        return support.withRetries(
                (name, options) -> retries.getIfAvailable(() -> ours).begin(name, options));
    }

    /** As the application's own executors do it. */
    private static Runnable decorated(Runnable work, ObjectProvider<TaskDecorator> decorators) {
        Runnable decorated = work;
        for (TaskDecorator decorator : decorators.orderedStream().toList()) {
            decorated = decorator.decorate(decorated);
        }
        return decorated;
    }
}
