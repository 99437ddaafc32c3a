package io.distlock.microservices.locks;

import static io.distlock.lock.ReleaseTime.AFTER_METHOD;
import static io.distlock.lock.ReleaseTime.AFTER_TRANSACTION;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.LockEngineCustomizer;
import io.distlock.lock.concurrent.ThreadLocks;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.DistributedTransaction;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;

/** A running service that executes a test's code inside any {@link Layer}. Its locks never wait. */
final class LockingService {

    final JdbcTemplate jdbc;
    final Methods methods;

    private final ConfigurableApplicationContext context;
    private final LockManager locks;
    private final RestClient client;

    LockingService(Cluster cluster, String name, ServiceMode mode, String... properties) {
        context = cluster.start(
                name,
                Application.class,
                Stream.concat(
                                Stream.of(properties),
                                Stream.of(
                                        mode.configuration(),
                                        "distlock.enabled=true",
                                        "distlock.store=memory",
                                        "distlock.wait-time=0s",
                                        "distlock.lease-time=10m",
                                        "distlock.txn.recovery.patience=" + TestTimeout.LIMIT.multipliedBy(2),
                                        "distlock.txn.timeout=" + TestTimeout.LIMIT))
                        .toArray(String[]::new));
        jdbc = context.getBean(JdbcTemplate.class);
        methods = context.getBean(Methods.class);
        locks = context.getBean(LockManager.class);
        client = context.getBean(RestClient.Builder.class).build();
        jdbc.execute("CREATE TABLE counter (id INT PRIMARY KEY, n INT)");
        jdbc.execute("CREATE TABLE audit (id INT)");
    }

    /** The property with which a caller finds this service. */
    String asTarget() {
        return "distlock.txn.http.targets.%s.url=%s"
                .formatted(context.getEnvironment().getProperty("spring.application.name"), Cluster.address(context));
    }

    boolean isLocked(int id) {
        return locks.isLocked(LockKey.of("counter", id));
    }

    /** Runs the work in a local transaction of a manager that is configured without synchronization. */
    void withoutSynchronization(Runnable work) {
        DataSourceTransactionManager manager = context.getBean(DataSourceTransactionManager.class);
        manager.setTransactionSynchronization(DataSourceTransactionManager.SYNCHRONIZATION_NEVER);
        try {
            new TransactionTemplate(manager).executeWithoutResult(status -> work.run());
        } finally {
            manager.setTransactionSynchronization(DataSourceTransactionManager.SYNCHRONIZATION_ALWAYS);
        }
    }

    void call(LockingService called, Runnable handler) {
        called.context.getBean(Handler.class).work = handler;
        client.post().uri(Cluster.address(called.context) + "/work").retrieve().toBodilessEntity();
    }

    LockHandle acquire(int id) {
        return locks.acquire(LockRequest.of("counter", id));
    }

    void run(Layer layer, int id, Runnable work) {
        LockRequest request = LockRequest.of("counter", id);
        switch (layer) {
            case TRANSACTION -> methods.transactional(work);
            case ANNOTATION -> methods.locked(id, work);
            case ANNOTATION_AFTER_METHOD -> methods.lockedUntilReturn(id, work);
            case TRANSACTIONAL_ANNOTATION -> methods.lockedTransactional(id, work);
            case FUTURE -> methods.future(id, work).join();
            case MONO -> methods.mono(id, work).block();
            case RUN -> locks.run(request, work::run);
            case RUN_AFTER_METHOD -> locks.run(request.withRelease(AFTER_METHOD), work::run);
            case HANDLE -> withHandle(request, work);
            case HANDLE_AFTER_TRANSACTION -> withHandle(request.withRelease(AFTER_TRANSACTION), work);
            case HANDLE_WITH_CALLBACK -> withCallback(request, work);
            case THREAD_LOCK -> withThreadLock(request, work);
            case THREAD_LOCK_AFTER_METHOD -> withThreadLock(request.withRelease(AFTER_METHOD), work);
            case THREAD_LOCK_AFTER_TRANSACTION -> withThreadLock(request.withRelease(AFTER_TRANSACTION), work);
            case OPTIMISTIC -> methods.optimistic(id, work);
            case TRANSACTIONAL_OPTIMISTIC -> methods.optimisticTransactional(id, work);
        }
    }

    private void withHandle(LockRequest request, Runnable work) {
        try (LockHandle handle = locks.acquire(request);
                LockContext.Scope scope = handle.bind()) {
            work.run();
        }
    }

    private void withCallback(LockRequest request, Runnable work) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            withHandle(request, work);
            return;
        }
        LockHandle handle = locks.acquire(request);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                handle.close();
            }
        });
        try (LockContext.Scope scope = handle.bind()) {
            work.run();
        }
    }

    private void withThreadLock(LockRequest request, Runnable work) {
        Lock lock = context.getBean(ThreadLocks.class).get(request);
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Methods.class, Handler.class, ImmediateGrants.class})
    static class Application {}

    /** After a later grant, an asynchronous method would run on another thread, outside the transaction. */
    static final class ImmediateGrants implements LockEngineCustomizer {

        @Override
        public LockManager manager(String name, LockManager manager) {
            return ProxyFactory.getProxy(LockManager.class, (MethodInterceptor) call -> {
                Object result = AopUtils.invokeJoinpointUsingReflection(manager, call.getMethod(), call.getArguments());
                if (result instanceof CompletionStage<?> grant) {
                    grant.toCompletableFuture().join();
                }
                return result;
            });
        }
    }

    @RestController
    static class Handler {

        private volatile Runnable work = () -> {};

        @PostMapping("/work")
        public void handle() {
            work.run();
        }
    }

    static class Methods {

        @DistributedTransaction
        public void distributed(Runnable work) {
            work.run();
        }

        @Transactional
        public void transactional(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void withoutTransaction(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "counter", key = "#id")
        public void locked(int id, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "counter", key = "#id", release = AFTER_METHOD)
        public void lockedUntilReturn(int id, Runnable work) {
            work.run();
        }

        @Transactional
        @DistributedLock(name = "counter", key = "#id")
        public void lockedTransactional(int id, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "counter", key = "#id")
        public CompletableFuture<Void> future(int id, Runnable work) {
            return CompletableFuture.runAsync(work, Runnable::run);
        }

        @DistributedLock(name = "counter", key = "#id")
        public Mono<Void> mono(int id, Runnable work) {
            return Mono.fromRunnable(work);
        }

        @DistributedLock(name = "version", key = "#id", mode = LockMode.OPTIMISTIC)
        public void optimistic(int id, Runnable work) {
            work.run();
        }

        @Transactional
        @DistributedLock(name = "version", key = "#id", mode = LockMode.OPTIMISTIC)
        public void optimisticTransactional(int id, Runnable work) {
            work.run();
        }
    }
}
