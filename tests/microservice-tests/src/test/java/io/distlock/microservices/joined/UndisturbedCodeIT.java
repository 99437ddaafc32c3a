package io.distlock.microservices.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/** Tracking thread-locals and session settings must not disturb correct code. Each case runs without a distributed transaction, in an initiator and in a called service. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("UnnecessaryStringBuilder") // it stands for a mutable value
class UndisturbedCodeIT {
    private static final ThreadLocal<String> OWN = new ThreadLocal<>();
    private static final Mailer ASYNC_MAILER = Mailer.onOtherThread();
    private static Cluster cluster;
    private static OrdinaryService order;
    private static OrdinaryService stock;
    private static AnnotationConfigApplicationContext events;
    private boolean isPlain;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        stock = new OrdinaryService(
                cluster,
                "stock",
                ServiceMode.JOINED,
                "distlock.txn.http.targets.order.url=http://127.0.0.1:" + cluster.closedPort());
        order = new OrdinaryService(
                cluster,
                "order",
                ServiceMode.JOINED,
                "distlock.txn.http.targets.stock.url=" + Cluster.address(stock.context));
        events = new AnnotationConfigApplicationContext(TransactionalEventListenerFactory.class, Listeners.class);
    }

    @AfterAll
    static void stop() {
        events.close();
        cluster.close();
    }

    /** Collects the names of one local transaction. */
    record Batch(List<String> names, List<String> sent) implements TransactionSynchronization {

        private static final ThreadLocal<Batch> CURRENT = new ThreadLocal<>();

        static Batch current(List<String> sent) {
            if (CURRENT.get() == null) {
                CURRENT.set(new Batch(new CopyOnWriteArrayList<>(), sent));
                register(CURRENT.get());
            }
            return CURRENT.get();
        }

        @Override
        public void afterCompletion(int status) {
            sent.add(names.toString());
            CURRENT.remove();
        }
    }

    /** Publishes the value of its own thread-local, or else that of the holder. */
    record Publisher(List<String> sent) implements TransactionSynchronization {

        static final ThreadLocal<Object> PENDING = new ThreadLocal<>();

        @Override
        public void afterCommit() {
            sent.add(String.valueOf(PENDING.get() != null ? PENDING.get() : StateHolder.CURRENT.get()));
        }

        @Override
        public void afterCompletion(int status) {
            PENDING.remove();
            StateHolder.clear();
        }
    }

    record Events(List<String> names) {}

    static class Mailer {

        /** Like the proxy of an {@code @Async} method. */
        static Mailer onOtherThread() {
            return new Mailer() {
                @Override
                void send() {
                    CompletableFuture.runAsync(super::send, task -> new Thread(task).start())
                            .join();
                }
            };
        }

        void send() {
            TenantHolder.clear();
            StateHolder.clear();
        }
    }

    static class Listeners {

        static void recordTenant(List<String> seen) {
            Runnable action = () -> seen.add(TenantHolder.CURRENT.get());
            register(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    action.run();
                }
            });
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        public void failed(Integer event) {
            TenantHolder.clear();
        }

        @TransactionalEventListener(condition = "#event == 'logout'")
        public void logout(String event) {
            TenantHolder.clear();
        }
    }

    @TestFactory
    Stream<DynamicTest> threadLocals() {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        cases.put("rollback listener", service -> keeps(service, TenantHolder.CURRENT, () -> events.publishEvent(1)));
        cases.put(
                "listener with a false condition",
                service -> keeps(service, TenantHolder.CURRENT, () -> events.publishEvent("order")));
        cases.put(
                "guard clause",
                service -> keeps(
                        service,
                        TenantHolder.CURRENT,
                        () -> register(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int status) {
                                if (status == STATUS_COMMITTED) {
                                    return;
                                }
                                TenantHolder.clear();
                            }
                        })));
        cases.put(
                "own conditional removal",
                service -> keeps(
                        service,
                        OWN,
                        () -> register(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int status) {
                                if (status == STATUS_ROLLED_BACK) {
                                    OWN.remove();
                                }
                            }
                        })));
        cases.put(
                "read, then clear of another list",
                service -> keeps(
                        service,
                        TenantHolder.CURRENT,
                        () -> register(new TransactionSynchronization() {
                            final List<String> batch = new ArrayList<>();

                            @Override
                            public void afterCommit() {
                                batch.add(TenantHolder.CURRENT.get());
                                batch.clear();
                            }
                        })));
        cases.put(
                "cleanup on a worker thread",
                service -> keeps(
                        service,
                        TenantHolder.CURRENT,
                        () -> register(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                CompletableFuture.runAsync(() -> TenantHolder.clear(), task -> new Thread(task).start())
                                        .join();
                            }
                        })));
        cases.put(
                "cleanup in an asynchronous method",
                service -> keeps(
                        service,
                        TenantHolder.CURRENT,
                        () -> register(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                ASYNC_MAILER.send();
                            }
                        })));
        cases.put("tenant that the request sets after the local commit", service -> {
            commit(order, () -> {
                TenantHolder.set("other");
                order.required(() -> register(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        TenantHolder.clear();
                    }
                }));
                TenantHolder.set("request");
            });
            String value = TenantHolder.CURRENT.get();
            TenantHolder.clear();
            assertThat(value).isEqualTo("request");
        });
        cases.put("callback that keeps itself in a thread-local", service -> {
            List<String> seen = new CopyOnWriteArrayList<>();
            commit(service, () -> {
                for (String name : List.of("first", "second")) {
                    service.required(() -> {
                        service.insert(name);
                        Batch.current(seen).names.add(name);
                    });
                }
            });
            Cluster.eventually(() -> assertThat(seen).containsExactly("[first]", "[second]"));
        });
        cases.put("callback that reads and removes the tenant", service -> {
            List<String> seen = new CopyOnWriteArrayList<>();
            commit(
                    service,
                    () -> service.required(() -> {
                        TenantHolder.set("acme");
                        service.insert("a");
                        register(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                seen.add(TenantHolder.CURRENT.get());
                                TenantHolder.clear();
                            }
                        });
                    }));
            Cluster.eventually(() -> assertThat(seen).containsExactly("acme"));
            assertThat(TenantHolder.CURRENT.get()).isNull();
        });
        Stream.of(PartlyMissingCallback.class, PartlyMissingCallback.WithOwnField.class)
                .forEach(type -> cases.put(
                        "field of a missing library in " + type.getSimpleName(),
                        service -> keeps(
                                service, TenantHolder.CURRENT, () -> register(PartlyMissingCallback.create(type)))));
        cases.put("lambda that reads the tenant", service -> {
            List<String> seen = new CopyOnWriteArrayList<>();
            keeps(service, TenantHolder.CURRENT, () -> Listeners.recordTenant(seen));
            Cluster.eventually(() -> assertThat(seen).containsExactly("acme"));
        });
        cases.put("value that afterCommit sets for the initiator", service -> {
            TenantHolder.clear();
            commit(
                    order,
                    () -> order.required(() -> register(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            TenantHolder.set("primary");
                        }
                    })));
            String value = TenantHolder.CURRENT.get();
            TenantHolder.clear();
            assertThat(value).isEqualTo("primary");
        });
        return run(cases);
    }

    @TestFactory
    Stream<DynamicTest> removedState() {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        cases.put("own object", service -> moves(service, Publisher.PENDING, new StringBuilder("sold")));
        for (Object state : List.of(new StringBuilder("sold"), List.of("sold"), new Events(List.of("sold")), true)) {
            cases.put(state + " in a holder", service -> moves(service, StateHolder.CURRENT, state));
        }
        cases.put("removal by another object", service -> {
            List<String> sent = new CopyOnWriteArrayList<>();
            commit(
                    service,
                    () -> service.required(() -> {
                        service.insert("a");
                        StateHolder.CURRENT.set(List.of("sold"));
                        register(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int status) {
                                sent.add(String.valueOf(StateHolder.CURRENT.get()));
                                new Mailer().send();
                            }
                        });
                    }));
            Cluster.eventually(() -> assertThat(sent).containsExactly("[sold]"));
        });
        return run(cases);
    }

    @TestFactory
    Stream<DynamicTest> mutableContext() {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        cases.put(
                "asynchronous removal",
                service -> keepsUser(service, new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        ASYNC_MAILER.send();
                        CompletableFuture.runAsync(StateHolder::clear, task -> new Thread(task).start())
                                .join();
                    }
                }));
        cases.put(
                "conditional removal",
                service -> keepsUser(service, new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        if (status == STATUS_ROLLED_BACK) {
                            StateHolder.clear();
                        }
                    }
                }));
        return run(cases);
    }

    @Test
    void outerFilterKeepsAUserThatAnAsynchronousMethodRemoves() {
        List<String> audited = new CopyOnWriteArrayList<>();
        Runnable audit = () -> {
            audited.add(String.valueOf(StateHolder.CURRENT.get()));
            StateHolder.clear();
        };

        commit(stock, () -> {
            StateHolder.CURRENT.set(new StringBuilder("ann"));
            RequestContextHolder.currentRequestAttributes()
                    .setAttribute(OrdinaryService.AFTER_REQUEST, audit, RequestAttributes.SCOPE_REQUEST);
            stock.required(() -> {
                stock.insert("audited");
                register(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        ASYNC_MAILER.send();
                    }
                });
            });
        });

        Cluster.eventually(() -> assertThat(audited).containsExactly("ann"));
    }

    @TestFactory
    Stream<DynamicTest> sql(CapturedOutput output) {
        if (DatabaseServer.isPooled()) {
            return Stream.empty(); // a pooler keeps no session state
        }
        return DatabaseServer.isPostgres() ? postgres(output) : mySql();
    }

    private Stream<DynamicTest> postgres(CapturedOutput output) {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        cases.put(
                "now() advances between reading transactions",
                service -> commit(service, () -> {
                    List<String> times = new ArrayList<>();
                    for (int n = 0; n < 3; n++) {
                        service.required(() -> times.add(one(service, "SELECT now()")));
                    }
                    assertThat(times).doesNotHaveDuplicates();
                }));
        for (Propagation propagation : List.of(Propagation.REQUIRED, Propagation.REQUIRES_NEW)) {
            cases.put(
                    "SET before SET TRANSACTION " + propagation,
                    service -> commit(
                            service,
                            () -> service.in(propagation, () -> {
                                service.jdbc.execute("SET search_path TO public");
                                service.jdbc.execute("SET app.fresh = 1");
                                service.jdbc.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
                                service.insert("a");
                            })));
            cases.put(
                    "SET takes no snapshot before LOCK TABLE " + propagation,
                    service -> commit(service, () -> {
                        TransactionTemplate template = service.template();
                        template.setPropagationBehavior(propagation.value());
                        template.setIsolationLevel(Connection.TRANSACTION_REPEATABLE_READ);
                        template.executeWithoutResult(status -> {
                            service.jdbc.execute("SET search_path TO public");
                            CompletableFuture.runAsync(
                                            () -> service.observer
                                                    .sql("INSERT INTO entry VALUES ('other')")
                                                    .update(),
                                            task -> new Thread(task).start())
                                    .join();
                            service.jdbc.execute("LOCK TABLE entry");
                            assertThat(one(service, "SELECT count(*) FROM entry"))
                                    .isEqualTo("1");
                        });
                    }));
        }
        cases.put("own function named match rolls back", service -> {
            service.observer
                    .sql(
                            "CREATE OR REPLACE FUNCTION match(n int) RETURNS int LANGUAGE sql AS 'INSERT INTO entry VALUES (n) RETURNING 1'")
                    .update();
            rollBack(service, () -> one(service, "SELECT match(1)"));
            assertThat(service.entries()).isEmpty();
        });
        cases.put("notification of a function is not sent on rollback", service -> {
            service.observer
                    .sql(
                            "CREATE OR REPLACE FUNCTION publish(t text) RETURNS void LANGUAGE sql AS 'SELECT pg_notify(t, t)'")
                    .update();
            service.withConnection(listener -> {
                OrdinaryService.on(listener).execute("LISTEN sold");
                rollBack(service, () -> service.required(() -> one(service, "SELECT publish('sold')")));
                OrdinaryService.on(listener).execute("SELECT 1");
                Object[] got = listener.unwrap(PGConnection.class).getNotifications();
                OrdinaryService.on(listener).execute("UNLISTEN sold");
                assertThat(got).isNullOrEmpty();
            });
        });
        cases.put("function's setting survives a local rollback", service -> {
            service.observer
                    .sql(
                            "CREATE OR REPLACE FUNCTION use_tenant(t text) RETURNS text LANGUAGE sql AS 'SELECT set_config(''app.t'', t, false)'")
                    .update();
            commit(service, () -> {
                service.required(() -> {
                    service.jdbc.execute("SET app.t = 'none'");
                    one(service, "SELECT use_tenant('acme')");
                });
                service.template().executeWithoutResult(status -> {
                    service.insert("x");
                    status.setRollbackOnly();
                });
                service.required(() -> assertThat(one(service, "SELECT current_setting('app.t')"))
                        .isEqualTo("acme"));
                service.required(() -> service.insert("kept")); // a call whose only write is undone fails
            });
        });
        cases.put("SET LOCAL survives a second connection, or is rejected", service -> {
            AtomicReference<Object> value = new AtomicReference<>();

            Throwable failure = catchThrowable(() -> commit(
                    service,
                    () -> service.required(() -> {
                        service.jdbc.execute("SET LOCAL app.u = 'acme'");
                        service.withConnection(
                                second -> OrdinaryService.on(second).execute("SET app.u = 'acme'"));
                        value.set(one(service, "SELECT current_setting('app.u')"));
                    })));

            if (failure == null) {
                assertThat(value).hasValue("acme");
            } else {
                assertThat(output).contains(JoinedProblem.SET_AND_SET_LOCAL.tag());
            }
        });
        return run(cases);
    }

    private Stream<DynamicTest> mySql() {
        Map<String, ThrowingConsumer<OrdinaryService>> cases = new LinkedHashMap<>();
        cases.put(
                "ROW_COUNT into a variable",
                service -> commit(
                        service,
                        () -> service.required(() -> {
                            service.jdbc.update("INSERT INTO entry VALUES ('a'), ('b')");
                            service.jdbc.execute("SET @changed = ROW_COUNT()");
                            assertThat(one(service, "SELECT @changed")).isEqualTo("2");
                        })));
        cases.put(
                "FOUND_ROWS into a variable",
                service -> commit(
                        service,
                        () -> service.required(() -> {
                            service.jdbc.update("INSERT INTO entry VALUES ('a'), ('b'), ('c')");
                            one(service, "SELECT SQL_CALC_FOUND_ROWS id FROM entry LIMIT 1");
                            service.jdbc.execute("SET @total = FOUND_ROWS()");
                            assertThat(one(service, "SELECT @total")).isEqualTo("3");
                        })));
        cases.put(
                "comparison in an assignment",
                service -> commit(
                        service,
                        () -> service.required(
                                () -> service.jdbc.execute("SET @ok = (SELECT IF(n > 5, n = 7, 0) FROM counter)"))));
        cases.put(
                "running variable survives a second connection",
                service -> commit(service, () -> {
                    service.required(() -> service.jdbc.execute("SET @n = 100"));
                    service.required(() -> {
                        service.jdbc.execute("SET @n = 0");
                        one(service, "SELECT @n := @n + 5");
                        service.withConnection(
                                second -> OrdinaryService.on(second).execute("SELECT 1"));
                        assertThat(one(service, "SELECT @n")).isEqualTo("5");
                    });
                }));
        cases.put(
                "common settings",
                service -> commit(
                        service,
                        () -> service.required(() -> {
                            service.jdbc.execute("SET foreign_key_checks = 0, time_zone = '+08:00', sql_mode = ''");
                            service.withConnection(
                                    second -> OrdinaryService.on(second).execute("SELECT 1"));
                            assertThat(one(service, "SELECT @@time_zone")).isEqualTo("+08:00");
                            service.jdbc.execute("SET foreign_key_checks = 1, time_zone = DEFAULT, sql_mode = DEFAULT");
                        })));
        return run(cases);
    }

    private static String one(OrdinaryService service, String sql) {
        return service.jdbc.queryForObject(sql, String.class);
    }

    private static void register(TransactionSynchronization one) {
        TransactionSynchronizationManager.registerSynchronization(one);
    }

    private void moves(OrdinaryService service, ThreadLocal<Object> local, Object state) {
        List<String> sent = new CopyOnWriteArrayList<>();
        Runnable request = () -> {
            service.required(() -> {
                service.insert("a");
                local.set(state);
                register(new Publisher(sent));
            });
            Object left = local.get();
            local.remove();
            assertThat(left).isNull();
        };

        if (!isPlain) {
            rollBack(service, request);
        }
        commit(service, request);

        Cluster.eventually(() -> assertThat(sent).containsExactly(state.toString()));
    }

    private void keepsUser(OrdinaryService service, TransactionSynchronization callback) {
        commit(service, () -> {
            StateHolder.CURRENT.set(new StringBuilder("ann"));
            service.required(() -> register(callback));
            service.required(() -> service.insert("of " + StateHolder.CURRENT.get()));
            StateHolder.clear();
        });
        assertThat(service.entries()).containsExactly("of ann");
    }

    private void keeps(OrdinaryService service, ThreadLocal<String> tenant, Runnable registration) {
        commit(service, () -> {
            tenant.set("acme");
            try {
                service.required(() -> {
                    service.insert("first of " + tenant.get());
                    registration.run();
                });
                service.required(() -> service.insert("second of " + tenant.get()));
            } finally {
                tenant.remove();
            }
        });
        assertThat(service.entries()).containsExactly("first of acme", "second of acme");
    }

    private Stream<DynamicTest> run(Map<String, ThrowingConsumer<OrdinaryService>> cases) {
        return cases.entrySet().stream().flatMap(one -> Stream.of("plain", "initiator", "called")
                .map(role -> DynamicTest.dynamicTest(role + ": " + one.getKey(), () -> {
                    OrdinaryService service = role.equals("called") ? stock : order;
                    isPlain = role.equals("plain");
                    cluster.awaitNothingPrepared();
                    service.observer.sql("DELETE FROM entry").update();
                    one.getValue().acceptWithException(service);
                })));
    }

    private void commit(OrdinaryService service, Runnable code) {
        if (isPlain) {
            code.run();
            return;
        }
        ThrowingConsumer.<Runnable>of(work -> Cluster.inTransaction(order.context, work))
                .accept(() -> service.runFor(order, code));
        cluster.awaitNothingPrepared();
    }

    private void rollBack(OrdinaryService service, Runnable code) {
        if (isPlain) {
            service.template().executeWithoutResult(status -> {
                code.run();
                status.setRollbackOnly();
            });
            return;
        }
        assertThatThrownBy(() -> Cluster.inTransaction(order.context, () -> {
                    service.runFor(order, code);
                    throw new IllegalStateException("declined");
                }))
                .isNotNull();
        cluster.awaitNothingPrepared();
    }
}
