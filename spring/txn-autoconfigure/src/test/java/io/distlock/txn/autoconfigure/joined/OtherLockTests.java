package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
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
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/** Writes under locks that end before the distributed transaction, and their correct neighbors. */
@SuppressWarnings("LockNotBeforeTry") // the forms under test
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
                Named.of("without finally", OtherLockTests::withoutFinally),
                Named.of("loop without finally", OtherLockTests::loopWithoutFinally),
                Named.of("resource", OtherLockTests::resource),
                Named.of("lambda as a resource", OtherLockTests::lambdaAsResource),
                Named.of("anonymous resource", OtherLockTests::anonymousResource),
                Named.of("helper in another class", OtherLockTests::releasedByOtherClass),
                Named.of("inherited helpers without finally", OtherLockTests::inheritedHelpers),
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

    static Stream<Named<Consumer<Runnable>>> neighbors() {
        return Stream.of(
                Named.of("before and after", OtherLockTests::lockedBeforeAndAfter),
                Named.of("conditional", work -> conditionallyLocked(true, work)),
                Named.of("busy", OtherLockTests::whenBusy),
                Named.of("released early", OtherLockTests::releasedEarly),
                Named.of("other resource", OtherLockTests::otherResource),
                Named.of("helper that locks for itself", OtherLockTests::cleanedUpUnderAReadLock),
                Named.of("handed to the transaction", OtherLockTests::handedToTransaction));
    }

    @ParameterizedTest
    @MethodSource("neighbors")
    void writeThatNoReleaseExposesPasses(Consumer<Runnable> method) {
        runner.run(context -> {
            commit(context, () -> new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                    .executeWithoutResult(status -> method.accept(() -> write(context))));

            assertThat(notes(context)).hasSize(1);
        });
    }

    @Test
    void lockWithoutFinallyPassesAroundAManualCommit() {
        ReentrantLock lock = new ReentrantLock();

        runner.run(context -> {
            PlatformTransactionManager manager =
                    context.getBean(SpringTransactionCoordinator.class).manager();
            lock.lock();
            TransactionStatus status = manager.getTransaction(null);
            write(context);
            manager.commit(status);
            lock.unlock();

            assertThat(notes(context)).hasSize(1);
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

    private static void withoutFinally(Runnable work) {
        ReentrantLock lock = new ReentrantLock();
        if (!lock.tryLock()) {
            return;
        }
        if (lock.hasQueuedThreads()) {
            lock.unlock();
            return;
        }
        work.run();
        if (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
    }

    private static void loopWithoutFinally(Runnable work) {
        Lock lock = new ReentrantLock();
        lock.lock();
        for (Runnable each : List.of(work)) {
            switch (List.of(work).size()) {
                case 1 -> each.run();
                default -> throw new IllegalStateException();
            }
        }
        lock.unlock();
    }

    private static void resource(Runnable work) {
        try (Guard guard = new Guard()) {
            work.run();
        }
    }

    private static void lambdaAsResource(Runnable work) {
        try (Scope scope = new Gate().pass()) {
            work.run();
        }
    }

    private static void anonymousResource(Runnable work) {
        try (Scope scope = new Gate().passAnonymously()) {
            work.run();
        }
    }

    private static void releasedByOtherClass(Runnable work) {
        Gate gate = new Gate();
        gate.enter();
        try {
            work.run();
        } finally {
            gate.leave();
        }
    }

    private static void inheritedHelpers(Runnable work) {
        Guard guard = new Guard();
        work.run();
        guard.leave();
    }

    private static void lockedBeforeAndAfter(Runnable work) {
        Gate gate = new Gate();
        gate.enter();
        gate.leave();
        work.run();
        gate.enter();
        gate.leave();
    }

    private static void conditionallyLocked(boolean isNeeded, Runnable work) {
        Gate gate = new Gate();
        for (int round = 0; round < 1; round++) {
            if (isNeeded) {
                gate.enter();
            }
            if (isNeeded) {
                gate.leave();
            }
            work.run();
            if (isNeeded) {
                gate.enter();
            }
            if (isNeeded) {
                gate.leave();
            }
        }
    }

    private static void whenBusy(Runnable work) {
        ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
        lock.readLock().lock();
        for (Runnable each : List.of(work)) {
            if (!lock.writeLock().tryLock()) {
                each.run();
                return;
            }
            lock.writeLock().unlock();
        }
    }

    private static void releasedEarly(Runnable work) {
        ReentrantLock lock = new ReentrantLock();
        lock.lock();
        lock.unlock();
        work.run();
        cleanUp(lock);
    }

    private static void otherResource(Runnable work) {
        try (Scope other = () -> {}) {
            new Guard().close();
            work.run();
        }
    }

    private static void cleanedUpUnderAReadLock(Runnable work) {
        try {
            work.run();
        } finally {
            Gate.read(new ReentrantReadWriteLock());
        }
    }

    private static void handedToTransaction(Runnable work) {
        Lock lock = new ReentrantLock();
        lock.lock();
        work.run();
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            cleanUpAfterTransaction(lock);
        } else {
            lock.unlock();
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

    /** No name of its methods mentions a lock. */
    private static class Gate {

        private final ReentrantLock lock = new ReentrantLock();

        static void read(ReentrantReadWriteLock shared) {
            shared.readLock().lock();
            shared.readLock().unlock();
        }

        final void enter() {
            lock.lock();
        }

        final void leave() {
            cleanUp(lock);
        }

        final Scope pass() {
            enter();
            return this::leave;
        }

        final Scope passAnonymously() {
            enter();
            return new Scope() {
                @Override
                public void close() {
                    leave();
                }
            };
        }
    }

    private static final class Guard extends Gate implements AutoCloseable {

        Guard() {
            enter();
        }

        @Override
        public void close() {
            leave();
        }
    }

    @AutoConfigurationPackage
    static class Application {}
}
