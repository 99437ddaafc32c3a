package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.TransactionProblem;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/** Writes under locks that end before the distributed transaction, and their correct neighbors. */
class OtherLockTests {

    private static final Object MONITOR = new Object();

    private final ApplicationContextRunner withoutPackage =
            JoinedApplication.runner().withUserConfiguration(OneDatabase.class);

    private final ApplicationContextRunner runner = withoutPackage.withUserConfiguration(Application.class);

    static Stream<Named<Consumer<Runnable>>> locks() {
        return Stream.of(
                Named.of("synchronized method", OtherLockTests::synchronizedMethod),
                Named.of("synchronized block", OtherLockTests::synchronizedBlock),
                Named.of("Lock", work -> locked(new ReentrantLock(), work)),
                Named.of("wrapper", OtherLockTests::wrapped),
                Named.of("several", OtherLockTests::releasedTogether),
                Named.of("helper", OtherLockTests::releasedByHelper),
                Named.of("registry", ThrowingConsumer.of(work -> new DefaultLockRegistry()
                        .executeLocked("pen", work::run))));
    }

    @ParameterizedTest
    @MethodSource("locks")
    void writeUnderALockIsRejected(Consumer<Runnable> lock) {
        for (String services : List.of("distlock.txn.services=order", "distlock.txn.services=")) {
            runner.withPropertyValues(services).run(context -> {
                assertThatThrownBy(() -> JoinedApplication.commit(context, () -> lock.accept(() -> write(context))))
                        .hasMessageContaining(TransactionProblem.OTHER_LOCK_LIBRARY.tag());

                assertThat(notes(context)).isEmpty();
            });
        }
    }

    @ParameterizedTest
    @MethodSource("locks")
    void lockThatGuardsNoEarlyEndPasses(Consumer<Runnable> lock) {
        runner.run(context -> {
            lock.accept(() -> commit(context, () -> write(context)));
            commit(context, () -> {
                lock.accept(() -> notes(context));
                write(context);
            });
            commit(context, () -> lock.accept(() -> write(context, TransactionDefinition.PROPAGATION_REQUIRES_NEW)));

            assertThat(notes(context)).hasSize(3);
        });
    }

    @Test
    void innerLockIsRejectedInsideOneThatEnclosesTheCommit() {
        runner.run(context -> assertThatThrownBy(
                        () -> synchronizedMethod(() -> commit(context, () -> synchronizedBlock(() -> write(context)))))
                .hasMessageContaining("synchronizedBlock"));
    }

    @Test
    void writeBesideALockOfTheSameMethodPasses() {
        runner.run(context -> {
            commit(context, () -> {
                synchronized (MONITOR) {
                    notes(context);
                }
                try {
                    write(context);
                } finally {
                    synchronized (MONITOR) {
                        notes(context);
                    }
                }
            });

            assertThat(notes(context)).hasSize(1);
        });
    }

    @Test
    void lockThatIsReleasedAfterTheTransactionPasses() {
        Lock lock = new ReentrantLock();

        runner.run(context -> {
            commit(context, () -> {
                try {
                    lock.lock();
                    write(context);
                } finally {
                    cleanUpAfterTransaction(lock);
                }
            });

            assertThat(notes(context)).hasSize(1);
        });
    }

    @Test
    void monitorOutsideTheApplicationsPackagesPasses() {
        withoutPackage.run(context -> {
            commit(context, () -> synchronizedBlock(() -> write(context)));

            assertThat(notes(context)).hasSize(1);
        });
    }

    private static synchronized void synchronizedMethod(Runnable work) {
        work.run();
    }

    private static void synchronizedBlock(Runnable work) {
        synchronized (MONITOR) {
            work.run();
        }
    }

    private static void locked(Lock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    private static void wrapped(Runnable work) {
        try {
            work.run();
        } finally {
            releaseLock();
        }
    }

    private static void releaseLock() {}

    private static void releasedByHelper(Runnable work) {
        ReentrantLock lock = new ReentrantLock();
        try {
            lock.lock();
            work.run();
        } finally {
            synchronized (MONITOR) {
                assertThat(lock.isLocked()).isTrue();
            }
            cleanUp(lock);
        }
    }

    private static void releasedTogether(Runnable work) {
        List<Lock> locks = List.of(new ReentrantLock(), new ReentrantLock());
        try {
            locks.forEach(Lock::lock);
            work.run();
        } finally {
            locks.forEach(Lock::unlock);
        }
    }

    private static void cleanUpAfterTransaction(Lock lock) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    lock.unlock();
                }
            });
        } else {
            lock.unlock();
        }
    }

    private static void cleanUp(ReentrantLock lock) {
        if (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
    }

    private static void commit(ApplicationContext context, Runnable work) {
        ThrowingConsumer.<Runnable>of(each -> JoinedApplication.commit(context, each))
                .accept(work);
    }

    private static void write(ApplicationContext context) {
        write(context, TransactionDefinition.PROPAGATION_REQUIRED);
    }

    private static void write(ApplicationContext context, int propagation) {
        TransactionTemplate local = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        local.setPropagationBehavior(propagation);
        local.executeWithoutResult(status -> JoinedApplication.insert(context.getBean(DataSource.class), "order"));
    }

    private static List<String> notes(ApplicationContext context) {
        return JoinedApplication.notes(context.getBean(DataSource.class));
    }

    @AutoConfigurationPackage
    static class Application {}
}
