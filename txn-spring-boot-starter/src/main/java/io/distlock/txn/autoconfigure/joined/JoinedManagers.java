package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.cache.SecondLevelCaches;
import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.synchronization.SavedSynchronizations;
import io.distlock.txn.autoconfigure.synchronization.Synchronizations;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Observes each transaction manager bean that has a {@code DataSource}. Thread-safe. */
final class JoinedManagers implements BeanPostProcessor, PriorityOrdered, BeanFactoryAware, EnvironmentAware {

    private final List<PlatformTransactionManager> managers = new CopyOnWriteArrayList<>();
    private final List<PlatformTransactionManager> joining = new CopyOnWriteArrayList<>();

    private final SecondLevelCaches caches = new SecondLevelCaches();

    private Set<String> excluded = Set.of();
    private @Nullable BeanFactory beans;

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        this.beans = beanFactory;
    }

    @Override
    public void setEnvironment(Environment environment) {
        excluded = Binder.get(environment)
                .bind("distlock.txn.local.excluded-managers", Bindable.setOf(String.class))
                .orElse(Set.of());
    }

    /** Precedes auto-proxy creators, so that it receives the manager itself. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof AbstractPlatformTransactionManager manager) || AopUtils.isAopProxy(bean)) {
            return bean;
        }
        Optional<DataSource> dataSource = ManagerDataSource.of(manager);
        if (dataSource.isEmpty()) {
            return bean;
        }
        LocalTransactionStack.Kind kind = kindOf(name, dataSource.get());
        PlatformTransactionManager observed = ManagerSubclass.copyOf(manager, name, kind);
        managers.add(observed);
        if (kind == LocalTransactionStack.Kind.JOINED) {
            joining.add(observed);
        }
        return observed;
    }

    /** Tracks the second-level caches of the JPA managers that are neither excluded nor exempt. */
    void trackCaches(ThreadTransaction thread) {
        if (LocalTransactionStack.HAS_JPA) {
            JpaWork.trackCaches(joining, caches, thread);
        }
    }

    private LocalTransactionStack.Kind kindOf(String name, DataSource dataSource) {
        if (excluded.contains(name)) {
            return LocalTransactionStack.Kind.INDEPENDENT;
        }
        return Objects.requireNonNull(beans).getBean(JoinedDataSources.class).isExempt(dataSource)
                ? LocalTransactionStack.Kind.EXEMPT
                : LocalTransactionStack.Kind.JOINED;
    }

    /** Takes the open local transactions off this thread until the scope is closed. Leaves its synchronizations as they are. */
    Scope suspendLocalTransactions() {
        Deque<Runnable> resumptions = new ArrayDeque<>();
        for (PlatformTransactionManager manager : managers) {
            SavedSynchronizations saved = SavedSynchronizations.save();
            try {
                TransactionStatus suspension = manager.getTransaction(
                        new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED));
                resumptions.push(() -> resume(manager, suspension));
            } finally {
                saved.restore();
            }
        }
        return () -> resumptions.forEach(Runnable::run);
    }

    private static void resume(PlatformTransactionManager manager, TransactionStatus suspension) {
        SavedSynchronizations saved = SavedSynchronizations.save();
        try {
            if (((DefaultTransactionStatus) suspension).isNewSynchronization()) {
                Synchronizations.replace(List.of());
            }
            manager.commit(suspension);
        } finally {
            saved.restore();
        }
    }
}
