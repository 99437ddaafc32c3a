package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.test.VirtualLocks;
import io.distlock.together.LockAroundTransactionTests.SeeingParticipant;
import io.distlock.txn.BranchId;
import io.distlock.txn.Completion;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.spi.Vote;
import io.distlock.txn.transport.CommandSender;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** The limit applies to the method, and not between the check before a commit and the outcome. Locks run on virtual time. */
@Tag("slow")
class MaxHoldTimeTests {

    private static final String UNLISTED = "distlock.txn.enabled=true";
    private static final String JOINED = "distlock.txn.services=shop";
    private static final String JTA = "distlock.txn.xa.enabled=true";
    private static final Duration MAX = Duration.ofSeconds(3);
    private static final TransactionOptions ORDER =
            TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT);

    private final VirtualLocks locks = VirtualLocks.create();
    private final List<Boolean> lockedAfterWait = new CopyOnWriteArrayList<>();
    private final List<LockHandle> lost = new CopyOnWriteArrayList<>();
    private final SlowManager blocking = new SlowManager();
    private final SlowReactiveManager reactive = new SlowReactiveManager();
    private final SlowParticipant participant = new SlowParticipant();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withBean(Stock.class)
            .withBean(LockManager.class, () -> locks.process("shop"))
            .withBean(SlowParticipant.class, () -> participant)
            .withPropertyValues(
                    "spring.application.name=shop",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                    "distlock.store=memory",
                    "distlock.initialize-schema=always",
                    "distlock.txn.log.type=jdbc");

    private final ApplicationContextRunner withBlockingManager = runner.withBean(SlowManager.class, () -> blocking);

    @AfterEach
    void close() {
        locks.close();
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS,
                AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER
            })
    void lockLastsThroughALocalCommit(int synchronization) {
        blocking.setTransactionSynchronization(synchronization);
        withBlockingManager.run(context -> {
            context.getBean(Stock.class).sell(this::watchLock);

            assertLockLastedUntilTheOutcome();
        });
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS,
                AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER
            })
    void methodThatHangsAfterACommitLosesItsLock(int synchronization) {
        blocking.setTransactionSynchronization(synchronization);
        TransactionTemplate transaction = new TransactionTemplate(blocking);
        withBlockingManager.run(context -> {
            assertThatThrownBy(() -> context.getBean(Stock.class).locked(() -> {
                        transaction.executeWithoutResult(status -> {});
                        transaction.executeWithoutResult(status -> locks.advance(MAX));
                    }))
                    .isInstanceOf(LockLostException.class);

            assertThat(lockedAfterWait).as("commits").containsExactly(true);
        });
    }

    @Test
    void callbackThatHangsAfterTheCommitLosesTheLock() {
        runner.run(context -> {
            context.getBean(Stock.class).sell(this::hangAfterCommit);

            assertThat(lockedAfterWait).containsExactly(false);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {UNLISTED, JOINED, JTA})
    void callbackThatHangsAfterADistributedCommitLosesTheLock(String mode) {
        service(mode).run(context -> {
            context.getBean(TransactionCoordinator.class).execute(ORDER, () -> {
                context.getBean(Stock.class).sell(this::hangAfterCommit);
                return true;
            });

            assertThat(lockedAfterWait).containsExactly(false);
        });
    }

    @Test
    void savepointDoesNotSuspendTheLimit() {
        runner.run(context -> {
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            assertThatThrownBy(() -> context.getBean(Stock.class).sell(() -> {
                        nested.executeWithoutResult(status -> {});
                        locks.advance(MAX);
                    }))
                    .isInstanceOf(LockLostException.class);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lockLastsThroughAReactiveCommit(boolean transactionIsInside) {
        TransactionalOperator transaction = TransactionalOperator.create(reactive);
        runner.withBean(SlowReactiveManager.class, () -> reactive).run(context -> {
            Stock stock = context.getBean(Stock.class);
            Mono<String> work = Mono.just("sold");

            Mono<String> sale = transactionIsInside
                    ? stock.lockedMono(transaction.transactional(work))
                    : transaction.transactional(stock.lockedMono(work));

            assertThat(sale.block(TestTimeout.LIMIT)).isEqualTo("sold");
            assertLockLastedUntilTheOutcome();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {UNLISTED, JOINED, JTA})
    void lockOfAnInitiatorLastsUntilTheOutcome(String mode) {
        service(mode).run(context -> {
            TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);
            participant.commitGate = new CountDownLatch(1);

            coordinator.execute(ORDER.withCompletion(Completion.ASYNC), () -> {
                participant.work(coordinator);
                return sell(context);
            });
            waitLong();
            participant.commitGate.countDown();

            assertLockLastedUntilTheOutcome();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {UNLISTED, JOINED})
    void commitThatJoinsADistributedTransactionDoesNotSuspendTheLimit(String mode) {
        service(mode).run(context -> assertThatThrownBy(
                        () -> context.getBean(TransactionCoordinator.class).execute(ORDER, () -> {
                            sell(context);
                            locks.advance(MAX);
                            return true;
                        }))
                .isInstanceOf(LockLostException.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {JOINED, JTA})
    void lockOfACalledServiceLastsFromItsVoteUntilTheOutcome(String mode) {
        service(mode).run(context -> {
            ServiceBranches branches = context.getBean(ServiceBranches.class);

            context.getBean(TransactionCoordinator.class).execute(ORDER, () -> {
                OutgoingBranch call = branches.open("shop", "sell", false).orElseThrow();
                ServiceBranches.Handled handled = CompletableFuture.supplyAsync(() -> branches.handle(
                                "sell",
                                List.of(call.context()),
                                call.writes().stream().toList(),
                                () -> sell(context)))
                        .join();
                assertThat(handled.failure()).isEmpty();
                call.responded(
                        true,
                        "OK",
                        handled.vote().stream().toList(),
                        handled.writes().stream().toList());
                waitLong();
                return true;
            });

            assertLockLastedUntilTheOutcome();
        });
    }

    private ApplicationContextRunner service(String mode) {
        return mode.equals(UNLISTED)
                ? runner
                : runner.withBean(CommandsToSelf.class)
                        .withPropertyValues(
                                mode,
                                "distlock.txn.http.enabled=true",
                                "distlock.txn.http.services=shop",
                                "distlock.txn.http.clock-skew=0s",
                                "distlock.txn.http.secret=a-secret-for-tests-of-32-bytes-or-more");
    }

    private boolean sell(ApplicationContext context) {
        context.getBean(Stock.class).sell(() -> {
            watchLock();
            context.getBean(JdbcTemplate.class).update("INSERT INTO stock VALUES (1)");
        });
        return true;
    }

    private void hangAfterCommit() {
        org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        waitLong();
                    }
                });
    }

    private void watchLock() {
        LockHandle.current().orElseThrow().onLost(lost::add);
    }

    /** Longer than the limit and the lease. */
    private void waitLong() {
        locks.advance(Duration.ofMinutes(1));
        lockedAfterWait.add(!isFree());
    }

    private void assertLockLastedUntilTheOutcome() {
        assertThat(lockedAfterWait).containsOnly(true);
        await().atMost(TestTimeout.LIMIT).until(this::isFree);
        assertThat(lost).isEmpty();
    }

    private boolean isFree() {
        return locks.process("other")
                .tryAcquire(LockRequest.of("stock").withWaitTime(Duration.ZERO))
                .map(LockHandle::release)
                .isPresent();
    }

    @EnableAutoConfiguration
    static class Application {}

    static class Stock {

        Stock(JdbcTemplate jdbc) {
            jdbc.execute("CREATE TABLE stock (n INT)");
        }

        @DistributedLock(name = "stock", maxHoldTime = "3s")
        @Transactional
        public void sell(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", maxHoldTime = "3s")
        public void locked(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "stock", maxHoldTime = "3s")
        public Mono<String> lockedMono(Mono<String> work) {
            return work;
        }
    }

    final class SlowParticipant extends SeeingParticipant {

        SlowParticipant() {
            super(locks.process("other"));
        }

        @Override
        public Vote prepare(BranchId branch) {
            waitLong();
            return super.prepare(branch);
        }

        @Override
        public void commit(BranchId branch) throws InterruptedException {
            commitGate.await();
        }
    }

    @SuppressWarnings("serial")
    final class SlowManager extends AbstractPlatformTransactionManager {

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            waitLong();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @SuppressWarnings("serial")
    final class SlowReactiveManager extends AbstractReactiveTransactionManager {

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        /** Completes on a thread that does not carry the lock. */
        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromFuture(CompletableFuture.runAsync(MaxHoldTimeTests.this::waitLong));
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    record CommandsToSelf(ObjectProvider<ServiceBranches> branches) implements CommandSender {

        @Override
        public boolean reaches(String service) {
            return true;
        }

        @Override
        public RemoteCalls.Answer send(String service, RemoteCalls.Order command, Duration timeout) {
            return branches.getObject().execute(command);
        }
    }
}
