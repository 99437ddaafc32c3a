package io.distlock.annotations;

import static io.distlock.annotations.Attempts.failingAfter;
import static io.distlock.annotations.Attempts.inTurn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.interceptor.RequiredWritesAdvisor;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.spi.HeuristicException;
import jakarta.persistence.EntityManager;
import java.net.ConnectException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.RestClient;

/** A retry begins a new transaction only if that loses nothing. Otherwise, its writes throw. */
@Tag("database")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestartIT {

    private static final List<Class<?>> BEANS = List.of(
            RetriedOrders.class, RetriedOrders.Recovering.class, RetriedOrders.BetweenAttempts.class, Faults.class);

    private final Servers servers = new Servers("shop", "lenient", "stopped");
    private final Service shop =
            servers.start("shop", Mode.JOINED, BEANS, "distlock.txn.completion-timeout=" + TestTimeout.LIMIT);
    private final Service lenient = servers.start(
            "lenient",
            Mode.JOINED,
            BEANS,
            "distlock.diagnostics.warn=txn.lost-write",
            "distlock.txn.completion-timeout=200ms");
    private final RetriedOrders orders = shop.bean(RetriedOrders.class);
    private final Faults faults = shop.bean(Faults.class);
    private final EntityManager entities = shop.bean(EntityManager.class);
    private String id = "";

    @BeforeEach
    void reset() {
        id = UUID.randomUUID().toString();
        faults.reset();
        servers.problems().clear();
    }

    @AfterEach
    void threadIsClean() {
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
        assertThat(shop.bean(TransactionCoordinator.class).current()).isEmpty();
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    /** The requests arrive through HTTP, so each has an open-in-view session. */
    @Test
    void concurrentDepositsStoreExactlyThoseThatWereConfirmed() throws Exception {
        openAccount();
        Callable<Boolean> deposit = () -> catchThrowable(() -> servers.ledger()
                        .call(
                                shop,
                                () -> orders.deposit(() -> {
                                    entities.find(Account.class, id).balance++;
                                    Work.CALL.run(servers, shop, id);
                                })))
                == null;
        ExecutorService clients = Executors.newFixedThreadPool(4);
        int confirmed = 0;
        try {
            for (Future<Boolean> result : clients.invokeAll(Collections.nCopies(100, deposit))) {
                confirmed += result.get() ? 1 : 0;
            }
        } finally {
            clients.shutdownNow();
        }

        assertThat(balance()).isEqualTo(confirmed).isEqualTo(servers.ledger().rows(id));
        assertThat(confirmed).isGreaterThanOrEqualTo(90);
    }

    @ParameterizedTest
    @EnumSource
    void retryStoresItsWorkOnceUnderOneLock(Work work) {
        List<Long> tokens = new ArrayList<>();
        Runnable body = () -> {
            tokens.add(LockHandle.current().orElseThrow().fencingToken());
            work.run(servers, shop, id);
        };

        assertThat(orders.once(id, inTurn(failingAfter(body), failingAfter(body), body)))
                .isEqualTo("placed");
        assertThat(orders.once(id, body)).isEqualTo("placed");

        assertThat(work.stored(servers, shop, id)).isOne();
        assertThat(tokens).hasSize(3).containsOnly(tokens.get(0));
        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void eachAttemptHasItsOwnTransactionAndCallbacks() {
        List<Transaction> transactions = new ArrayList<>();
        List<Integer> outcomes = new ArrayList<>();
        Runnable body = () -> {
            assertThat(transactions)
                    .allMatch(earlier ->
                            earlier.completion().toCompletableFuture().isDone());
            transactions.add(shop.transaction());
            afterCompletion(outcomes::add);
        };

        orders.place(inTurn(failingAfter(body), body));

        assertThat(transactions).extracting(Transaction::id).hasSize(2).doesNotHaveDuplicates();
        assertThat(transactions)
                .allSatisfy(one ->
                        assertThat(TransactionDetails.of(one).businessKey()).contains("order-1"));
        assertThat(outcomes)
                .containsExactly(
                        TransactionSynchronization.STATUS_ROLLED_BACK, TransactionSynchronization.STATUS_COMMITTED);
    }

    @Test
    void callThatFailedAfterAWriteIsRepeated() {
        Runnable insert = () -> servers.ledger().insert(id);
        Runnable handler = inTurn(failingAfter(insert), insert);

        orders.place(() -> shop.call(servers.ledger(), () -> {
            handler.run();
            return "booked";
        }));

        assertThat(servers.ledger().rows(id)).isOne();
    }

    @Test
    void restartLeavesASuspendedTransactionAlone() {
        orders.place(() -> {
            insert();
            orders.separately(insertFailingOnce());
            insert();
            requestRollback();
        });

        assertThat(shop.rows(id)).isOne();
    }

    @Test
    void requiredWritesApplyToTheNewTransaction() {
        Runnable conflict = () -> {
            throw new OptimisticLockingFailureException("conflict");
        };

        assertThatThrownBy(() -> orders.deposit(inTurn(conflict, this::insert)))
                .hasMessageContaining(CallProblem.MISSING_WRITE.tag());
        assertThat(shop.rows(id)).isZero();
    }

    Stream<Named<Runnable>> otherAdvice() {
        return Stream.concat(
                Stream.of(Work.values()).map(work -> Named.of(work.name(), () -> work.run(servers, shop, id))),
                Stream.of(
                        Named.of("query", () -> shop.rows(id)),
                        Named.of("persistence context", () -> entities.persist(new Account())),
                        Named.of("callback", () -> afterCompletion(status -> {})),
                        Named.of("required service", orders::requireLedger),
                        Named.of("lock", () -> shop.bean(LockManager.class)
                                .run(LockRequest.of("audit", id), () -> {}))));
    }

    @ParameterizedTest
    @MethodSource("otherAdvice")
    void workOutsideTheAttemptsPreventsTheRestart(Runnable advice) {
        assertLost(() -> orders.withAdvice(insertFailingOnce(), inTurn(() -> {}, advice)), "other advice");
        assertLost(() -> orders.withAdvice(insertFailingOnce(), inTurn(advice, () -> {})), "other advice");
    }

    @Test
    void rollbackMarkBetweenAttemptsPreventsTheRestart() {
        Runnable doom = () -> shop.transaction().setRollbackOnly(new IllegalStateException("vetoed"));

        assertLost(
                () -> orders.withAdvice(insertFailingOnce(), inTurn(() -> {}, RestartIT::requestRollback)),
                "other advice");
        assertLost(() -> orders.withAdvice(insertFailingOnce(), inTurn(() -> {}, doom)), "other advice");
    }

    @Test
    void independentWorkBetweenAttemptsAllowsTheRestart() {
        TransactionTemplate independent = new TransactionTemplate(shop.bean(PlatformTransactionManager.class));
        independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        orders.withAdvice(insertFailingOnce(), () -> independent.execute(status -> shop.insert("audit " + id)));

        assertThat(shop.rows(id)).isOne();
        assertThat(shop.rows("audit " + id)).isEqualTo(2);
    }

    @Test
    void committedAttemptPreventsTheRestart() {
        assertLost(
                () -> orders.place(inTurn(this::insertAndLoseProvider, failingAfter(() -> {}), this::insert)),
                "has committed one earlier attempt");
    }

    @Test
    void frozenProxyThrowsInsteadOfRestarting() {
        Advised original = (Advised) orders;
        ProxyFactory factory = new ProxyFactory(new RetriedOrders());
        Stream.of(original.getAdvisors())
                .filter(advisor -> !advisor.getClass().getSimpleName().equals("RestartAdvisor"))
                .forEach(factory::addAdvisor);
        factory.setFrozen(true);
        RetriedOrders frozen = (RetriedOrders) shop.bean(RequiredWritesAdvisor.Positioner.class)
                .postProcessAfterInitialization(factory.getProxy(), "frozen");

        assertLost(() -> frozen.place(insertFailingOnce()), "an earlier attempt");
    }

    @ParameterizedTest
    @EnumSource(names = {"CALL", "STEP"})
    void retryThatSkipsUndoneWorkRollsBack(Work work) {
        assertLost(
                () -> orders.place(
                        inTurn(failingAfter(() -> work.run(servers, shop, id)), failingAfter(() -> {}), this::insert)),
                "has not repeated");
        assertThat(work.stored(servers, shop, id)).isZero();
    }

    @Test
    void repeatedCallWithNothingLeftToWriteIsNamed() {
        Runnable found = () -> {
            shop.call(servers.ledger(), () -> "found " + servers.ledger().rows(id));
            insert();
        };

        assertLost(
                () -> orders.place(inTurn(failingAfter(() -> Work.CALL.run(servers, shop, id)), found)),
                "get-or-create");
    }

    @Test
    void retryThatOnlyReadsKeepsItsResult() {
        Runnable read = () -> shop.jdbc().queryForList("SELECT id FROM entry WHERE id = ? FOR UPDATE", id);
        Runnable call = () -> Work.CALL.run(servers, shop, id);

        assertThat(orders.place(inTurn(failingAfter(call), read))).isEqualTo("placed");
        assertThat(orders.withAdvice(inTurn(failingAfter(call), read), () -> afterCompletion(status -> {})))
                .isEqualTo("placed");
        assertThat(servers.problems()).containsExactly(TransactionProblem.RETRY_SKIPS_WORK.id());
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "MESSAGE"})
    void retryThatSkipsItsOwnWorkWarns(Work work) {
        orders.place(inTurn(failingAfter(() -> work.run(servers, shop, id)), () -> Work.CALL.run(servers, shop, id)));

        assertThat(servers.ledger().rows(id)).isOne();
        assertThat(servers.problems()).containsExactly(TransactionProblem.RETRY_SKIPS_WORK.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fallbackDoesNotWaitForTheRollbackOfARefusedCall(boolean isOptional) {
        List<Transaction> transactions = new ArrayList<>();
        Runnable call = () -> {
            transactions.add(shop.transaction());
            callStoppedService();
        };

        assertThat(
                        isOptional
                                ? orders.withOptionalCalls(call, () -> shop.rows(id))
                                : orders.withFallback(call, () -> shop.rows(id)))
                .isEqualTo("fallback");

        assertThat(transactions.get(0).completion()).isNotDone();
    }

    @Test
    void fallbackMayRefundAChangeThatWasNeverFlushed() {
        openAccount();

        assertThat(orders.withFallback(failingAfter(() -> entities.find(Account.class, id).balance--), () -> add(1)))
                .isEqualTo("fallback");

        assertThat(balance()).isZero();
    }

    @Test
    void insertOfAFallbackAfterAFailedFutureThrows() {
        assertThatThrownBy(() -> orders.failLater(() -> {}, this::insert).join())
                .hasMessageContaining(TransactionProblem.LOST_WRITE.tag());
        assertThat(shop.rows(id)).isZero();
    }

    @Test
    void dryRunKeepsItsResultAfterARetry() {
        Runnable dryRun = () -> {
            insert();
            requestRollback();
        };

        assertThat(orders.place(inTurn(failingAfter(this::insert), dryRun))).isEqualTo("placed");
        assertThat(servers.problems()).isEmpty();
        assertThat(orders.withAdvice(inTurn(failingAfter(this::insert), dryRun), this::insert))
                .isEqualTo("placed");
        assertThat(orders.withAdvice(insertFailingOnce(), RestartIT::requestRollback))
                .isEqualTo("placed");
        assertThat(shop.rows(id)).isZero();
    }

    @Test
    void failedAttemptThatCommitsWarns() {
        assertThat(orders.place(inTurn(this::insertAndLoseProvider, this::insert)))
                .isEqualTo("placed");

        assertThat(shop.rows(id)).isEqualTo(2);
        assertThat(servers.problems()).containsExactly(TransactionProblem.FAILED_ATTEMPT_COMMITS.id());
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "MESSAGE"})
    void failedAttemptThatALocalTransactionHasUndoneIsSilent(Work work) {
        Runnable once = () -> work.run(servers, shop, id);
        Runnable body = inTurn(failingAfter(once), once);

        orders.withoutLocalTransaction(
                () -> shop.bean(TransactionTemplate.class).executeWithoutResult(status -> body.run()));

        assertThat(work.stored(servers, shop, id)).isOne();
        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void failedAfterCommitCallbackIsNotRetried() {
        assertThatThrownBy(() -> orders.place(() -> {
                    insert();
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            throw new IllegalStateException("no mail");
                        }
                    });
                }))
                .hasMessage("no mail");

        assertThat(shop.rows(id)).isOne();
    }

    @Test
    void fallbackThatMayRefundOnlyWarns() {
        openAccount();

        assertThat(orders.withFallback(inTurn(failingAfter(() -> add(-1)), failingAfter(() -> {})), () -> add(1)))
                .isEqualTo("fallback");

        assertThat(balance()).isZero();
        assertThat(servers.problems()).containsExactly(TransactionProblem.WRITE_AFTER_ROLLBACK.id());
    }

    @Test
    void fallbackThatCannotBeARefundThrows() {
        openAccount();

        assertLost(() -> orders.withFallback(failingAfter(this::balance), () -> add(1)), "fallback");
        assertLost(() -> orders.withFallback(failingAfter(() -> add(-1)), this::insert), "fallback");
        assertThat(balance()).isZero();
    }

    @Test
    void updateOfAFallbackAfterARefusedCallThrows() {
        openAccount();
        Runnable body = () -> {
            entities.find(Account.class, id);
            callStoppedService();
        };

        assertLost(() -> orders.withFallback(body, () -> add(1)), "fallback");
        assertThat(balance()).isZero();
    }

    @Test
    void fallbackMayRefundABatchThatNeverRan() {
        openAccount();
        Runnable queue = () -> shop.jdbc().execute((Statement statement) -> {
            statement.addBatch("UPDATE account SET balance = balance - 1");
            return true;
        });

        assertThat(orders.withFallback(failingAfter(queue), () -> add(1))).isEqualTo("fallback");
        assertThat(balance()).isZero();
    }

    @Test
    void retryThatSkipsAChangeThatWasNeverFlushedWarns() {
        openAccount();

        orders.place(inTurn(
                failingAfter(() -> entities.find(Account.class, id).balance--),
                () -> Work.CALL.run(servers, shop, id)));

        assertThat(servers.problems()).containsExactly(TransactionProblem.RETRY_SKIPS_WORK.id());
    }

    Stream<Named<Supplier<Account>>> loadsOfTheController() {
        return Stream.of(
                Named.of("find", () -> entities.find(Account.class, id)),
                Named.of("getReference", () -> entities.getReference(Account.class, id)));
    }

    @ParameterizedTest
    @MethodSource("loadsOfTheController")
    void entityOfTheControllerPreventsTheRestart(Supplier<Account> load) {
        String result = retryInRequest(load, loaded -> {
            loaded.deposit();
            Work.CALL.run(servers, shop, id);
        });

        assertThat(result).contains(TransactionProblem.LOST_WRITE.tag(), "open-in-view had loaded");
        assertThat(balance() + servers.ledger().rows(id)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retryThatOnlyChangesAnEntityOfTheControllerWarns(boolean flushes) {
        String result = retryInRequest(() -> entities.find(Account.class, id), loaded -> {
            loaded.deposit();
            if (flushes) {
                entities.flush();
            }
        });

        assertThat(result).isEqualTo("placed");
        assertThat(balance()).isZero();
        assertThat(servers.problems()).containsExactly(TransactionProblem.RETRY_SKIPS_WORK.id());
    }

    @Test
    void retryThatSkipsACallAndChangesAnEntityOfTheControllerWarns() {
        Runnable firstCalls = inTurn(() -> Work.CALL.run(servers, shop, id), () -> {});

        String result = retryInRequest(() -> entities.find(Account.class, id), loaded -> {
            loaded.deposit();
            firstCalls.run();
        });

        assertThat(result).isEqualTo("placed");
        assertThat(servers.problems()).containsExactly(TransactionProblem.RETRY_SKIPS_WORK.id());
    }

    @Test
    void retryThatOnlyReadsAnEntityOfTheControllerKeepsItsResult() {
        String result = retryInRequest(() -> entities.find(Account.class, id), loaded -> assertThat(loaded.balance)
                .isEqualTo(balance()));

        assertThat(result).isEqualTo("placed");
        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void retryAfterAnEntityOfTheControllerGetsTheRowOfItsEarlierAttempts() {
        servers.ledger().openAccount(id);
        Runnable call = () -> shop.call(servers.ledger(), () -> servers.ledger().deposit(id));

        String result = afterLoading(() -> orders.place(inTurn(failingAfter(call), failingAfter(call), call)));

        assertThat(result).contains(TransactionProblem.LOST_WRITE.tag(), "spring.jpa.open-in-view=false");
        assertThat(servers.problems()).doesNotContain(TransactionProblem.LOCK_WAIT_TIMEOUT.id());
    }

    /** Only one transaction can undo the steps of both attempts in reverse order. */
    @ParameterizedTest
    @EnumSource(names = {"CALL", "STEP"})
    void retryAfterAnEntityOfTheControllerKeepsItsTransaction(Work work) {
        assertOneTransaction(note -> {
            Runnable body = () -> {
                note.run();
                work.run(servers, shop, id);
            };
            return orders.place(inTurn(failingAfter(body), body));
        });
    }

    @ParameterizedTest
    @MethodSource("otherAdvice")
    void workOfAdviceAfterAnEntityOfTheControllerKeepsItsTransaction(Runnable advice) {
        assertOneTransaction(note -> orders.withAdvice(
                inTurn(failingAfter(() -> callLedger(note)), () -> callLedger(note)), inTurn(advice, () -> {})));
    }

    @Test
    void committedAttemptAfterAnEntityOfTheControllerKeepsItsTransaction() {
        assertOneTransaction(note -> orders.place(
                inTurn(this::insertAndLoseProvider, failingAfter(() -> callLedger(note)), () -> callLedger(note))));
    }

    @Test
    void attemptThatPreparedNothingAfterAnEntityOfTheControllerKeepsItsTransaction() {
        assertOneTransaction(note -> orders.place(inTurn(failingAfter(note), () -> callLedger(note))));
    }

    @Test
    void retryThatOnlyReadsAfterAnEntityOfTheControllerAndACallKeepsItsResult() {
        Runnable call = failingAfter(() -> Work.CALL.run(servers, shop, id));
        Runnable read = () -> entities.find(Account.class, id);

        assertThat(afterLoading(() -> orders.place(inTurn(call, read)))).isEqualTo("placed");

        assertThat(servers.ledger().rows(id)).isZero();
        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void fallbackAfterAnEntityOfTheControllerKeepsItsResult() {
        Runnable call = failingAfter(() -> Work.CALL.run(servers, shop, id));

        assertThat(afterLoading(() -> orders.withFallback(call, () -> shop.rows(id))))
                .isEqualTo("fallback");

        assertThat(servers.ledger().rows(id)).isZero();
        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void insertOfAFallbackAfterAnEntityOfTheControllerThrows() {
        Runnable call = failingAfter(() -> Work.CALL.run(servers, shop, id));

        assertThat(afterLoading(() -> orders.withFallback(call, this::insert)))
                .contains(TransactionProblem.LOST_WRITE.tag(), "fallback");

        assertThat(shop.rows(id) + servers.ledger().rows(id)).isZero();
    }

    @Test
    void warningRestoresTheResult() {
        RetriedOrders own = lenient.bean(RetriedOrders.class);
        Runnable insert = () -> lenient.insert(id);

        assertThat(own.withAdvice(inTurn(failingAfter(insert), insert), insert)).isEqualTo("placed");

        assertThat(lenient.rows(id)).isZero();
        assertThat(servers.problems()).contains(TransactionProblem.LOST_WRITE.id());
    }

    @Test
    void newTransactionCommitsOnlyAfterItsLocalOne() {
        assertLost(
                () -> orders.withFallback(failingAfter(() -> faults.rejectedLocalTransactions.set(2)), this::insert),
                "fallback");
    }

    @ParameterizedTest
    @EnumSource
    void nothingCommitsAfterAFailedRestart(Work work) {
        Runnable body = inTurn(failingAfter(() -> faults.rejectsTransactions = true), this::insert);

        assertThatThrownBy(() -> orders.withFallback(body, () -> work.run(servers, shop, id)))
                .hasStackTraceContaining("The log is unavailable");

        assertThat(work.stored(servers, shop, id) + shop.rows(id)).isZero();
    }

    @Test
    void nextAttemptDoesNotHideAFailedRestart() {
        Runnable body = inTurn(failingAfter(() -> faults.rejectsTransactions = true), () -> {});

        assertThatThrownBy(() -> orders.withAdvice(body, inTurn(() -> {}, () -> {}, faults::reset)))
                .isInstanceOf(CannotCreateTransactionException.class);
    }

    @Test
    void fallbackDoesNotHideAHeuristicRollback() {
        faults.onRollback = () -> {
            throw new HeuristicException(HeuristicOutcome.COMMITTED, "shipped");
        };
        Runnable body = inTurn(failingAfter(() -> shop.transaction().enlist("faults")), this::insert);

        assertThatThrownBy(() -> orders.withFallback(body, () -> {})).isInstanceOf(HeuristicCompletionException.class);
        assertThat(shop.rows(id)).isZero();
    }

    @Test
    void incompleteRollbackAllowsOnlyReads() {
        RetriedOrders own = lenient.bean(RetriedOrders.class);
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        lenient.bean(Faults.class).onRollback = cancelled::join;
        Runnable first = failingAfter(() -> lenient.transaction().enlist("faults"));
        Runnable read = () -> lenient.rows(id);
        try {
            assertThat(own.place(inTurn(first, read))).isEqualTo("placed");
            assertThat(own.withFallback(first, read)).isEqualTo("fallback");
            assertThatThrownBy(() -> own.place(first)).hasMessageContaining("'faults' has not rolled back");
            for (Work work : Work.values()) {
                servers.problems().clear();
                own.place(inTurn(first, () -> work.run(servers, lenient, id)));
                assertThat(servers.problems()).contains(TransactionProblem.LOST_WRITE.id());
                assertThat(work.stored(servers, lenient, id)).isZero();
            }
        } finally {
            cancelled.complete(true);
        }
    }

    @ParameterizedTest
    @EnumSource
    void retryRestartsOnceTheServiceHasRolledBack(Work work) {
        Runnable once = () -> work.run(servers, shop, id);
        Outage outage = new Outage(() -> {});
        Runnable second = () -> {
            once.run();
            outage.end();
        };

        assertThat(orders.place(inTurn(outage::refuse, failingAfter(second), once)))
                .isEqualTo("placed");

        assertThat(work.stored(servers, shop, id)).isOne();
        assertThat(servers.problems()).isEmpty();
    }

    @Test
    void retryAfterAnOutageMustRepeatTheWorkOfTheFirstAttempt() {
        Outage outage = new Outage(() -> {});
        Runnable first = () -> {
            Work.CALL.run(servers, shop, id);
            outage.refuse();
        };

        assertLost(() -> orders.place(inTurn(first, failingAfter(outage::end), this::insert)), "has not repeated");
    }

    @Test
    void rollbackThatWasNeverAcknowledgedPreventsTheRestart() {
        Outage outage = new Outage(() -> {
            throw new IllegalStateException("still down");
        });

        assertLost(
                () -> orders.place(inTurn(outage::refuse, failingAfter(outage::end), this::insert)),
                "has not rolled back");
    }

    @Test
    void retryAfterAnEntityOfTheControllerMayUseAParticipantThatIsStillRollingBack() {
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        lenient.bean(Faults.class).onRollback = cancelled::join;
        Runnable use = () -> lenient.transaction().enlist("faults");
        Runnable first = failingAfter(() -> {
            Work.CALL.run(servers, lenient, id);
            use.run();
        });
        lenient.openAccount(id);
        try {
            String result = servers.ledger().call(lenient, () -> {
                lenient.bean(EntityManager.class).find(Account.class, id);
                return lenient.bean(RetriedOrders.class).place(inTurn(first, use));
            });

            assertThat(result).isEqualTo("placed");
        } finally {
            cancelled.complete(true);
        }
    }

    @Test
    void silentServiceAfterAnEntityOfTheControllerKeepsItsTransaction() {
        Outage outage = new Outage(() -> {});
        List<Transaction> transactions = new ArrayList<>();
        Runnable first = () -> {
            Work.CALL.run(servers, shop, id);
            transactions.add(shop.transaction());
            outage.refuse();
        };

        afterLoading(() -> orders.place(inTurn(first, () -> transactions.add(shop.transaction()))));
        outage.end();

        assertThat(transactions).hasSize(2).containsOnly(transactions.get(0));
    }

    @Test
    void retryNamesTheServiceThatIsDownInsteadOfTheOneThatItCalls() {
        Outage outage = new Outage(() -> {});
        Runnable body = () -> {
            Work.CALL.run(servers, shop, id);
            outage.refuse();
        };

        Throwable thrown = catchThrowable(() -> orders.place(body));
        outage.end();

        assertThat(thrown).hasMessageContaining("'faults' has not rolled back");
    }

    @Test
    void lateHeuristicRollbackPreventsTheRestart() {
        Outage outage = new Outage(() -> {
            throw new HeuristicException(HeuristicOutcome.COMMITTED, "shipped");
        });

        assertLost(
                () -> orders.place(inTurn(outage::refuse, failingAfter(outage::end), this::insert)),
                "has not rolled back");
    }

    @Test
    void workOfAdviceDuringAnOutagePreventsTheRestart() {
        Outage outage = new Outage(() -> {});
        Runnable body = inTurn(outage::refuse, failingAfter(outage::end), this::insert);

        assertLost(() -> orders.withAdvice(body, inTurn(() -> {}, () -> {}, this::insert)), "other advice");
    }

    @Test
    void committedAttemptDuringAnOutagePreventsTheRestart() {
        Outage outage = new Outage(() -> {});
        Runnable second = () -> {
            outage.end();
            insertAndLoseProvider();
        };

        assertLost(
                () -> orders.place(inTurn(outage::refuse, second, this::insert)), "has committed one earlier attempt");
    }

    private void assertLost(ThrowingCallable call, String reason) {
        assertThatThrownBy(call)
                .isInstanceOf(UnexpectedRollbackException.class)
                .hasMessageContainingAll(TransactionProblem.LOST_WRITE.tag(), reason, "TransactionInDoubtException");
        assertThat(shop.rows(id)).isZero();
    }

    /** The controller loads the account into its open-in-view session, and the first attempt fails. Returns the result or the error. */
    private String retryInRequest(Supplier<Account> load, Consumer<Account> work) {
        return inRequest(() -> {
            Account loaded = load.get();
            Runnable body = () -> work.accept(loaded);
            return orders.place(inTurn(failingAfter(body), body));
        });
    }

    private String afterLoading(Supplier<String> method) {
        return inRequest(() -> {
            entities.find(Account.class, id);
            return method.get();
        });
    }

    private String inRequest(Supplier<String> controller) {
        openAccount();
        return servers.ledger().call(shop, () -> {
            try {
                return controller.get();
            } catch (UnexpectedRollbackException e) {
                return e.toString();
            }
        });
    }

    /** The method gets an action that two of its attempts run, and must lose the write of the second. */
    private void assertOneTransaction(Function<Runnable, String> method) {
        List<Transaction> transactions = new ArrayList<>();

        String result = afterLoading(() -> method.apply(() -> transactions.add(shop.transaction())));

        assertThat(transactions).hasSize(2).containsOnly(transactions.get(0));
        assertThat(result).contains(TransactionProblem.LOST_WRITE.tag());
        assertThat(shop.rows(id) + servers.ledger().rows(id)).isZero();
    }

    private void callLedger(Runnable before) {
        before.run();
        Work.CALL.run(servers, shop, id);
    }

    private void callStoppedService() {
        String url = shop.context().getEnvironment().getRequiredProperty("distlock.txn.http.targets.stopped.url");
        shop.bean(RestClient.class).post().uri(url).retrieve().toBodilessEntity();
    }

    private void insert() {
        shop.insert(id);
    }

    private Runnable insertFailingOnce() {
        return inTurn(failingAfter(this::insert), this::insert);
    }

    private void insertAndLoseProvider() {
        insert();
        throw new RetriedOrders.ProviderDown();
    }

    private void openAccount() {
        shop.openAccount(id);
    }

    private void add(int amount) {
        shop.jdbc().update("UPDATE account SET balance = balance + ? WHERE id = ?", amount, id);
    }

    private int balance() {
        return Objects.requireNonNull(
                shop.jdbc().queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, id));
    }

    private static void requestRollback() {
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    private static void afterCompletion(IntConsumer callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                callback.accept(status);
            }
        });
    }

    /** A participant that refuses a call, and responds to its rollback only when the outage ends. */
    private final class Outage {

        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final List<Transaction> refused = new ArrayList<>();

        Outage(Runnable response) {
            faults.onRollback = () -> {
                ended.join();
                response.run();
            };
        }

        void refuse() {
            AdoptingTransaction transaction = (AdoptingTransaction) shop.transaction();
            refused.add(transaction);
            transaction.failed(transaction.enlistCall("faults"), new ConnectException());
            throw new IllegalStateException("refused");
        }

        void end() {
            ended.complete(true);
            assertThat(refused.get(0).completion()).succeedsWithin(TestTimeout.LIMIT);
        }
    }
}
