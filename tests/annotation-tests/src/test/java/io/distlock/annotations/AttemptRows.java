package io.distlock.annotations;

import static io.distlock.annotations.Attempts.failingAfter;
import static io.distlock.annotations.Attempts.inTurn;
import static io.distlock.annotations.Work.CALL;
import static io.distlock.annotations.Work.MESSAGE;
import static io.distlock.annotations.Work.STEP;
import static io.distlock.annotations.Work.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.lock.LockHandle;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.interceptor.RequiredWritesAdvisor;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.spi.HeuristicException;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What retries, fallbacks and other advice on an annotated method return and store. */
final class AttemptRows {

    static final String PLACED = "^placed$";
    static final String FALLBACK = "^fallback$";

    private static final String UNSAFE = TransactionProblem.UNSAFE_RETRY.id();
    private static final String LOST = TransactionProblem.LOST_WRITE.id();
    private static final String HIDDEN = TransactionProblem.HIDDEN_EXCEPTION.id();
    private static final Runnable NOTHING = AttemptRows::doNothing;

    /**
     * @param result a pattern for the result or the exception
     * @param stored as {@link TestOrder#stored} lists it
     */
    record Row(String name, String result, String stored, Function<TestOrder, String> call) {

        @Override
        public String toString() {
            return name;
        }
    }

    private final List<Row> rows = new ArrayList<>();

    private AttemptRows() {}

    static List<Row> of(Mode mode) {
        AttemptRows table = new AttemptRows();
        Stream.of(Work.values()).forEach(table::eachKindOfWork);
        table.retries();
        table.fallbacks();
        table.otherAdvice();
        table.entities();
        table.faults();
        table.afterARollback();
        if (mode == Mode.JOINED) {
            table.joinedOnly();
        }
        return table.rows;
    }

    private void row(String name, String result, String stored, Function<TestOrder, String> call) {
        rows.add(new Row(name, result, stored, call));
    }

    private void eachKindOfWork(Work work) {
        String once = work.name();
        Work other = work == CALL ? WRITE : CALL;
        row("hidden in a called handler: " + work, HIDDEN, "", o -> o.servers
                .ledger()
                .bean(TransactionCoordinator.class)
                .call(TransactionOptions.of("checkout"), () -> o.servers
                        .ledger()
                        .call(o.shop, () -> o.orders.bareWithFallback(o.failsAfter(work), NOTHING))));
        row("retry under one lock, and a repeat: " + work, PLACED, once, o -> {
            List<Long> tokens = new ArrayList<>();
            Runnable attempts = inTurn(o.failsAfter(work), o.failsAfter(work), o.does(work));
            Runnable body = () -> {
                tokens.add(LockHandle.current().orElseThrow().fencingToken());
                attempts.run();
            };
            o.orders.once(o.id, body);
            assertThat(tokens).hasSize(3).containsOnly(tokens.get(0));
            return o.orders.once(o.id, body);
        });
        row("retry without @Transactional: " + work, UNSAFE, "", o -> o.orders.bare(o.failsOnceAfter(work)));
        row(
                "retry skips: " + work,
                "not repeated.*" + UNSAFE,
                "",
                o -> o.orders.place(inTurn(o.failsAfter(work), o.failsAfter(), o.does(other))));
        row(
                "fallback answers after: " + work,
                FALLBACK,
                "",
                o -> o.orders.bareWithFallback(o.failsAfter(work), o::balance));
        row("fallback writes after: " + work, LOST, "", o -> o.orders.withFallback(o.failsAfter(work), o.adds(1)));
        row(
                "fallback continues a write with: " + work,
                LOST,
                "",
                o -> o.orders.withFallback(o.failsAfter(WRITE), o.does(work)));
        row(
                "fallback after reads commits: " + work,
                FALLBACK,
                once,
                o -> o.orders.withFallback(failingAfter(o::balance), o.does(work)));
        row(
                "advice around the retry loses: " + work,
                "other advice.*" + UNSAFE,
                "",
                o -> o.orders.advised(o.failsOnceAfter(other), o.does(work), NOTHING));
        row(
                "hidden in an enclosing transaction: " + work,
                HIDDEN,
                "",
                o -> o.orders.enclosing(() -> o.orders.bareWithFallback(o.failsAfter(work), NOTHING)));
        row(
                "no transaction for the fallback: " + work,
                "can only roll back|" + LOST,
                "",
                o -> o.orders.withFallback(failingAfter(() -> o.faults.rejectsTransactions = true), o.does(work)));
    }

    private void retries() {
        row(
                "pause holds no row",
                PLACED,
                "",
                o -> o.orders.advised(
                        inTurn(failingAfter(o::depositHereAndInLedger), NOTHING),
                        NOTHING,
                        inTurn(NOTHING, () -> assertThat(o.isLocked(o.shop) || o.isLocked(o.servers.ledger()))
                                .isFalse())));
        row("each attempt has its transaction, key and callbacks", PLACED, "", o -> {
            List<Transaction> transactions = new ArrayList<>();
            List<Integer> outcomes = new ArrayList<>();
            Runnable body = () -> {
                transactions.add(o.shop.transaction());
                afterCompletion(outcomes::add);
            };
            String result = o.orders.place(inTurn(failingAfter(body), body));
            assertThat(transactions).hasSize(2).doesNotHaveDuplicates().allSatisfy(one -> {
                assertThat(TransactionDetails.of(one).businessKey()).contains("order-1");
                assertThat(TransactionDetails.of(one).reported()).isPresent();
            });
            assertThat(outcomes)
                    .containsExactly(
                            TransactionSynchronization.STATUS_ROLLED_BACK, TransactionSynchronization.STATUS_COMMITTED);
            return result;
        });
        row("only used transactions are in the history", "declined", "", o -> {
            String result = TestOrder.resultOf(() -> o.orders.keyed(o.id, o.failsAfter(WRITE)));
            assertThat(o.shop.bean(TransactionEngines.class).history().newestFirst())
                    .filteredOn(one -> one.businessKey().filter(o.id::equals).isPresent())
                    .hasSize(3);
            return result;
        });
        row("handler fails once after its write", PLACED, "CALL", o -> {
            Runnable insert = () -> o.servers.ledger().insert(o.id + CALL);
            Runnable handler = inTurn(failingAfter(insert), insert);
            return o.orders.place(() -> o.shop.call(o.servers.ledger(), () -> {
                handler.run();
                return "booked";
            }));
        });
        row("retry only reads", PLACED, "", o -> o.orders.place(inTurn(o.failsAfter(CALL), o::balance)));
        row(
                "retry finds nothing to update",
                PLACED,
                "CALL",
                o -> o.orders.place(inTurn(failingAfter(o.adds(1)), () -> {
                    o.updateNoRow();
                    o.does(CALL).run();
                })));
        row(
                "retry without @Transactional after reads",
                PLACED,
                "WRITE",
                o -> o.orders.bare(inTurn(failingAfter(o::balance), o.does(WRITE))));
        row(
                "retry after an exception that commits",
                "stored twice.*" + UNSAFE,
                "",
                o -> o.orders.place(inTurn(losingProviderAfter(o.does(WRITE)), o.does(WRITE))));
        row(
                "exception that commits, before any write",
                PLACED,
                "WRITE",
                o -> o.orders.place(inTurn(losingProviderAfter(NOTHING), o.does(WRITE))));
        row("checked exception that @Transactional commits", UNSAFE, "", o -> o.orders.checked(o.does(WRITE)));
        row(
                "writesTo applies to the retry",
                CallProblem.MISSING_WRITE.id(),
                "",
                o -> o.orders.deposit(inTurn(
                        () -> {
                            throw new OptimisticLockingFailureException("conflict");
                        },
                        o.does(WRITE))));
        row(
                "suspended transaction is untouched",
                PLACED,
                "CALL",
                o -> o.orders.place(() -> {
                    o.does(WRITE).run();
                    o.orders.separately(o.failsOnceAfter(CALL));
                    requestRollback();
                }));
        row(
                "retry requests a rollback",
                PLACED,
                "",
                o -> o.orders.place(inTurn(o.failsAfter(WRITE), () -> {
                    o.does(WRITE).run();
                    requestRollback();
                })));
        row(
                "callback throws after the commit",
                "no mail",
                "WRITE",
                o -> o.orders.place(() -> {
                    o.does(WRITE).run();
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            throw new IllegalStateException("no mail");
                        }
                    });
                }));
        row(
                "retry in an enclosing transaction",
                HIDDEN,
                "",
                o -> o.orders.enclosing(() -> o.orders.bare(o.failsOnceAfter(WRITE))));
        row(
                "retry in an enclosing transaction, after reads",
                PLACED,
                "WRITE",
                o -> o.orders.enclosing(() -> o.orders.bare(inTurn(failingAfter(o::balance), o.does(WRITE)))));
    }

    private void fallbacks() {
        row(
                "fallback refunds",
                LOST,
                "",
                o -> o.orders.withFallback(inTurn(failingAfter(o.adds(-1)), o.failsAfter()), o.adds(1)));
        row("refund matches no row", LOST, "", o -> o.orders.withFallback(o.failsAfter(WRITE), o::updateNoRow));
        row(
                "fallback uses REQUIRES_NEW",
                FALLBACK,
                "balance=1",
                o -> o.orders.withFallback(o.failsAfter(WRITE, CALL), o.separately(o.adds(1))));
        row("fallback fails halfway", "declined", "", o -> o.orders.withFallback(o.failsAfter(), o.failsAfter(WRITE)));
        row("fallback of an open breaker fails halfway", "declined", "", o -> {
            o.shop.bean(CircuitBreakerRegistry.class).circuitBreaker("open").transitionToForcedOpenState();
            return o.orders.withOpenBreaker(o.does(CALL), o.failsAfter(WRITE));
        });
        row("Spring Retry on the class recovers", FALLBACK, "", o -> o.shop.bean(RetriedOrders.Recovering.class)
                .place(o.failsAfter(WRITE, CALL), NOTHING));
        row("fallback after a failed future answers", FALLBACK, "", o -> o.orders
                .failLater(o.does(WRITE), NOTHING)
                .join());
        row("fallback after a failed future writes", LOST, "", o -> o.orders
                .failLater(o.does(WRITE), o.adds(1))
                .join());
        String otherThread =
                TransactionProblem.ADVICE_ON_OTHER_THREAD.id() + "|" + TransactionProblem.INCOMPLETE_FUTURE.id();
        row("asynchronous retry", otherThread, "", o -> o.orders
                .retryLater(o.failsOnceAfter(WRITE))
                .join());
        row("thread-pool bulkhead", otherThread, "", o -> o.orders
                .inBulkhead(o.does(WRITE))
                .join());
    }

    private void otherAdvice() {
        row(
                "advice repeats its write in each attempt",
                PLACED,
                "WRITE balance=1",
                o -> o.orders.advised(o.failsOnceAfter(WRITE), NOTHING, o.adds(1)));
        row(
                "advice uses REQUIRES_NEW",
                PLACED,
                "WRITE balance=3",
                o -> o.orders.advised(o.failsOnceAfter(WRITE), o.separately(o.adds(1)), o.separately(o.adds(1))));
        row(
                "advice refunds between attempts",
                "after the rollback.*" + UNSAFE,
                "",
                o -> o.orders.advised(o.failsOnceAfter(WRITE), NOTHING, inTurn(NOTHING, o.adds(1))));
        row(
                "callback of advice is lost",
                UNSAFE,
                "",
                o -> o.orders.advised(o.failsOnceAfter(WRITE), () -> afterCompletion(status -> {}), NOTHING));
        row(
                "required service of advice is lost",
                UNSAFE,
                "",
                o -> o.orders.advised(o.failsOnceAfter(WRITE), o.orders::requireLedger, NOTHING));
        row(
                "rollback that advice has requested is lost",
                UNSAFE,
                "",
                o -> o.orders.advised(o.failsOnceAfter(WRITE), AttemptRows::requestRollback, NOTHING));
        row(
                "advice requests a rollback",
                PLACED,
                "",
                o -> o.orders.advised(o.does(WRITE), AttemptRows::requestRollback, NOTHING));
        row(
                "advice moves the body to another thread",
                TransactionProblem.ADVICE_ON_OTHER_THREAD.id(),
                "",
                o -> o.orders.around(
                        o.does(WRITE), attempt -> CompletableFuture.supplyAsync(() -> TestOrder.resultOf(attempt))
                                .join()));
        row(
                "advice opens a local transaction",
                "UnexpectedRollback|" + UNSAFE,
                "",
                o -> o.orders.around(o.failsOnceAfter(WRITE), attempt -> o.shop.bean(TransactionTemplate.class)
                        .execute(status -> {
                            o.adds(1).run();
                            TestOrder.resultOf(attempt);
                            return attempt.get();
                        })));
        row(
                "advice turns the exception into one that commits",
                "noRollbackFor.*" + LOST,
                "",
                o -> o.orders.around(o.failsAfter(WRITE), attempt -> {
                    TestOrder.resultOf(attempt);
                    throw new RetriedOrders.ProviderDown();
                }));
        row(
                "unordered retry after reads",
                PLACED,
                "WRITE",
                o -> o.orders.unordered(inTurn(failingAfter(o::balance), o.does(WRITE))));
        row("unordered retry after a write", UNSAFE, "", o -> o.orders.unordered(o.failsOnceAfter(WRITE)));
        row("frozen proxy", "UnexpectedRollback|rollback-only|roll back", "", o -> {
            ProxyFactory factory = new ProxyFactory(new RetriedOrders());
            Stream.of(((Advised) o.orders).getAdvisors())
                    .filter(advisor -> !advisor.getClass().getSimpleName().equals("AttemptAdvisor"))
                    .forEach(factory::addAdvisor);
            factory.setFrozen(true);
            return ((RetriedOrders) o.shop.bean(RequiredWritesAdvisor.Positioner.class)
                            .postProcessAfterInitialization(factory.getProxy(), "frozen"))
                    .place(o.failsOnceAfter(WRITE));
        });
    }

    private void entities() {
        row(
                "fallback refunds a change that was never flushed",
                LOST,
                "",
                o -> o.orders.withFallback(failingAfter(() -> o.account().deposit()), o.adds(-1)));
        row(
                "retry skips a change that was never flushed",
                "own database.*" + UNSAFE,
                "",
                o -> o.orders.place(inTurn(failingAfter(() -> o.account().deposit()), o.does(CALL))));
        row("conflict at a flush", PLACED, "CALL balance=1", o -> depositWithRival(o, o.entities()::flush));
        row("conflict of an optimistic lock", PLACED, "WRITE CALL", o -> {
            Runnable rival = () -> CompletableFuture.runAsync(() -> o.orders.versioned(o.id, NOTHING))
                    .join();
            Runnable work = o.does(WRITE, CALL);
            return o.orders.versioned(
                    o.id,
                    inTurn(
                            failingAfter(work),
                            () -> {
                                work.run();
                                rival.run();
                            },
                            work));
        });
        row(
                "retry changes the controller's entity",
                "detached.*" + UNSAFE,
                "",
                o -> o.inRequest(() -> retryDeposit(o, o.account())));
        row(
                "retry changes the controller's reference",
                "detached.*" + UNSAFE,
                "",
                o -> o.inRequest(() -> retryDeposit(o, o.entities().getReference(Account.class, o.id))));
        row(
                "retry only reads the controller's entity",
                PLACED,
                "WRITE",
                o -> o.inRequest(() -> {
                    o.account();
                    return o.orders.place(o.failsOnceAfter(WRITE));
                }));
        row(
                "retry loads an entity that the controller has not",
                PLACED,
                "balance=1",
                o -> o.inRequest(() -> {
                    o.shop.openAccount("other " + o.id);
                    o.entities().find(Account.class, "other " + o.id);
                    Runnable deposit = () -> o.account().deposit();
                    return o.orders.place(inTurn(failingAfter(deposit), deposit));
                }));
        row(
                "retry queries the row, but changes the controller's entity",
                "detached.*" + UNSAFE,
                "",
                o -> o.inRequest(() -> {
                    Account loaded = o.account();
                    Runnable deposit = () -> {
                        o.account();
                        loaded.deposit();
                        o.does(WRITE).run();
                    };
                    return o.orders.place(inTurn(failingAfter(deposit), deposit));
                }));
        row(
                "fallback changes the controller's entity",
                "detached.*" + LOST,
                "",
                o -> o.inRequest(() -> {
                    Account loaded = o.account();
                    return o.orders.withFallback(failingAfter(o::account), loaded::deposit);
                }));
    }

    private void afterARollback() {
        row(
                "fallback would commit without the request record",
                LOST,
                "",
                o -> o.orders.onceWithFallback(o.id, o.failsAfter(), o.does(WRITE)));
        row(
                "writesTo applies to a writing fallback",
                CallProblem.MISSING_WRITE.id(),
                "",
                o -> o.orders.requiringLedger(o.failsAfter(), o.does(WRITE)));
        row("writesTo lets a fallback answer", FALLBACK, "", o -> o.orders.requiringLedger(o.failsAfter(), o::balance));
        row(
                "advice writes between attempts that only read",
                UNSAFE,
                "",
                o -> o.orders.advised(inTurn(o.failsAfter(), o.does(WRITE)), NOTHING, inTurn(NOTHING, o.adds(1))));
        row(
                "fallback refunds before the commit",
                FALLBACK,
                "",
                o -> o.orders.withFallback(
                        failingAfter(o.adds(-1)),
                        () -> TransactionSynchronizationManager.registerSynchronization(
                                new TransactionSynchronization() {
                                    @Override
                                    public void beforeCommit(boolean readOnly) {
                                        o.adds(1).run();
                                    }
                                })));
        row(
                "refund after an empty attempt that would commit",
                LOST,
                "",
                o -> o.orders.around(inTurn(failingAfter(o.adds(-1)), losingProviderAfter(NOTHING)), attempt -> {
                    TestOrder.resultOf(attempt);
                    TestOrder.resultOf(attempt);
                    o.adds(1).run();
                    return "refunded";
                }));
        row(
                "advice wrote before an attempt without writes",
                LOST,
                "",
                o -> o.orders.around(o.failsAfter(), attempt -> {
                    o.adds(1).run();
                    return TestOrder.resultOf(attempt);
                }));
        row(
                "advice writes after a requested rollback",
                LOST,
                "",
                o -> o.orders.around(
                        () -> {
                            o.does(WRITE).run();
                            requestRollback();
                        },
                        attempt -> {
                            String result = attempt.get();
                            o.adds(1).run();
                            return result;
                        }));
        row("advice only reads", PLACED, "WRITE", o -> o.orders.advised(o.failsOnceAfter(WRITE), o::balance, NOTHING));
        row(
                "advice has locked a row",
                UNSAFE,
                "",
                o -> o.orders.advised(
                        o.failsOnceAfter(WRITE),
                        () -> o.shop.jdbc().queryForList("SELECT id FROM account WHERE id = ? FOR UPDATE", o.id),
                        NOTHING));
        row(
                "fallback catches its failed read",
                FALLBACK,
                "",
                o -> o.orders.withFallback(
                        o.failsAfter(WRITE), () -> assertThatException().isThrownBy(o::callStoppedService)));
        row(
                "setting is no write",
                PLACED,
                "WRITE",
                o -> o.orders.bare(inTurn(
                        failingAfter(() -> o.shop.bean(TransactionTemplate.class)
                                .executeWithoutResult(status -> o.shop.jdbc()
                                        .execute(
                                                DatabaseServer.isPostgres()
                                                        ? "SET LOCAL statement_timeout = 9000"
                                                        : "SET @unused = 1"))),
                        o.does(WRITE))));
        row(
                "enclosing method has changed an entity",
                PLACED,
                "balance=1",
                o -> o.orders.place(() -> {
                    o.account().deposit();
                    o.orders.bareWithFallback(o.failsAfter(), NOTHING);
                }));
        row(
                "failed run changes the enclosing method's entity again",
                HIDDEN,
                "",
                o -> o.orders.enclosing(
                        () -> o.shop.bean(TransactionTemplate.class).executeWithoutResult(status -> {
                            o.account().deposit();
                            o.orders.bareWithFallback(
                                    failingAfter(() -> o.account().deposit()), NOTHING);
                        })));
    }

    private void faults() {
        row(
                "fallback after a refused call commits",
                FALLBACK,
                "WRITE",
                o -> o.orders.withFallback(o::callStoppedService, o.does(WRITE)));
        row(
                "fallback refunds an unanswered call",
                LOST,
                "",
                o -> o.orders.withFallback(
                        failingAfter(() -> {
                            AdoptingTransaction transaction = (AdoptingTransaction) o.shop.transaction();
                            transaction.failed(transaction.enlistCall("faults"), new SocketTimeoutException());
                        }),
                        o.adds(1)));
        row(
                "no retry during the rollback",
                "refused",
                "",
                o -> o.orders.place(inTurn(o.outage(NOTHING), o.does(STEP))));
        row("retry after the rollback", PLACED, "STEP MESSAGE", o -> retryAfterOutage(o, NOTHING));
        row(
                "no retry while a cancel can still arrive",
                "refused",
                "",
                o -> retryAfterOutage(o, () -> {
                    throw new IllegalStateException("still down");
                }));
        row(
                "no retry after a late heuristic outcome",
                "refused",
                "",
                o -> retryAfterOutage(o, () -> {
                    throw new HeuristicException(HeuristicOutcome.COMMITTED, "shipped");
                }));
        row("retry with ASYNC waits for a slow cancel", PLACED, "WRITE", o -> {
            CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
            o.faults.onRollback = () -> cancelled
                    .completeOnTimeout(true, 300, TimeUnit.MILLISECONDS)
                    .join();
            return o.orders.asynchronously(
                    inTurn(failingAfter(() -> o.shop.transaction().enlist("faults")), () -> {
                        assertThat(cancelled).isDone();
                        o.does(WRITE).run();
                    }));
        });
        row("fallback does not hide a heuristic rollback", "HeuristicCompletionException", "", o -> {
            o.faults.onRollback = () -> {
                throw new HeuristicException(HeuristicOutcome.COMMITTED, "shipped");
            };
            return o.orders.withFallback(failingAfter(() -> o.shop.transaction().enlist("faults")), NOTHING);
        });
        row(
                "no transaction for the retry",
                "CannotCreateTransactionException",
                "",
                o -> o.orders.place(inTurn(failingAfter(() -> o.faults.rejectsTransactions = true), o.does(WRITE))));
        row(
                "no transaction for an answering fallback",
                FALLBACK,
                "",
                o -> o.orders.withFallback(failingAfter(() -> o.faults.rejectsTransactions = true), NOTHING));
    }

    /** JTA does not see update counts without a list of services, and flushes only at the commit. */
    private void joinedOnly() {
        row(
                "fallback after an update of no row",
                FALLBACK,
                "WRITE",
                o -> o.orders.withFallback(failingAfter(o::updateNoRow), o.does(WRITE)));
        row("conflict at the local commit", PLACED, "CALL balance=1", o -> depositWithRival(o, NOTHING));
        row("unknown outcome is neither retried nor hidden", "TransactionInDoubtException", "", o -> {
            o.faults.losesCommits = true;
            List<Object> runs = new ArrayList<>();
            String result = TestOrder.resultOf(() ->
                    o.orders.withFallback(() -> runs.add(o.shop.transaction().enlist("faults")), NOTHING));
            assertThat(runs).hasSize(1);
            return result;
        });
    }

    private static String depositWithRival(TestOrder o, Runnable last) {
        Runnable rival = inTurn(
                o.separately(() -> o.shop.jdbc().update("UPDATE account SET version = 1 WHERE id = ?", o.id)), NOTHING);
        return o.inRequest(() -> o.orders.deposit(() -> {
            Account account = o.account();
            o.does(CALL).run();
            rival.run();
            account.deposit();
            last.run();
        }));
    }

    private static String retryDeposit(TestOrder o, Account loaded) {
        Runnable body = () -> {
            loaded.deposit();
            o.does(CALL).run();
        };
        return o.orders.place(inTurn(failingAfter(body), body));
    }

    private static String retryAfterOutage(TestOrder o, Runnable response) {
        return o.orders.advised(
                inTurn(o.outage(response), o.does(STEP, MESSAGE)), NOTHING, inTurn(NOTHING, NOTHING, o::endOutage));
    }

    private static Runnable losingProviderAfter(Runnable work) {
        return () -> {
            work.run();
            throw new RetriedOrders.ProviderDown();
        };
    }

    private static void doNothing() {}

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
}
