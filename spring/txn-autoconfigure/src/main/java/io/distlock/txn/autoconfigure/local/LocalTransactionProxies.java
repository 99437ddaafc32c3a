package io.distlock.txn.autoconfigure.local;

import io.distlock.diagnostics.Problems;
import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import io.distlock.txn.autoconfigure.database.PoolLimits;
import io.distlock.txn.autoconfigure.database.ReplicationCheck;
import io.distlock.txn.autoconfigure.manager.GlobalTransactionManager;
import io.distlock.txn.autoconfigure.manager.LockWaitLimit;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * Puts a proxy around each transaction manager of the application that works on a {@code DataSource}, so that its transactions can join
 * distributed ones. The proxy has the interfaces of the manager and not its class, whose methods that matter are final: inject it
 * as {@code PlatformTransactionManager}. Thread-safe.
 */
public final class LocalTransactionProxies implements BeanPostProcessor {

    private static final Logger log = LoggerFactory.getLogger(LocalTransactionProxies.class);

    private final Predicate<String> included;
    private final Supplier<List<DecisionCarrier>> carriers;
    private final Supplier<LockWaitLimit> lockWait;
    private final PoolLimits limits;
    private final Problems problems;

    /**
     * @param included whether the manager of this bean name may join
     * @param carriers asked for when the first transaction joins
     * @param lockWait likewise
     */
    public LocalTransactionProxies(
            Predicate<String> included,
            Supplier<List<DecisionCarrier>> carriers,
            Supplier<LockWaitLimit> lockWait,
            PoolLimits limits,
            Problems problems) {
        this.problems = problems;
        this.limits = limits;
        this.included = included;
        this.carriers = carriers;
        this.lockWait = lockWait;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (!(bean instanceof PlatformTransactionManager manager)
                || bean instanceof GlobalTransactionManager
                || !included.test(beanName)) {
            return bean;
        }
        return ManagerDataSource.exposedBy(manager)
                .<Object>map(dataSource -> {
                    log.debug("Transactions of '{}' join distributed transactions", beanName);
                    ProxyFactory proxy = new ProxyFactory(manager);
                    proxy.addAdvice(new LocalJoinInterceptor(
                            new LocalTransactionManager(
                                    beanName,
                                    manager,
                                    dataSource,
                                    limits.of(dataSource),
                                    lockWait,
                                    new ReplicationCheck(beanName, dataSource, problems)),
                            carriers));
                    return proxy.getProxy(manager.getClass().getClassLoader());
                })
                .orElse(bean);
    }
}
