package io.distlock.microservices.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.CacheProblem;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.DistributedTransaction;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;

/** Associations, cache-aside code and session settings.  */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class ApplicationPatternsIT {

    private static Cluster cluster;
    private static OrdinaryService order;
    private static OrdinaryService stock;

    private final Map<String, Runnable> cases = new LinkedHashMap<>();
    private OrdinaryService service;
    private boolean isPlain;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        stock = startService("stock", "order.url=http://127.0.0.1:" + cluster.closedPort());
        order = startService("order", "stock.url=" + Cluster.address(stock.context));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> entities(CapturedOutput output) {
        changesCart("changed parent with loaded children", cart -> assertThat(cart.positions)
                .hasSize(1));
        changesCart("changed parent, then a read-only method", cart -> readOnly());
        changesCart("changed parent with loaded children, then a read-only method", cart -> {
            assertThat(cart.positions).hasSize(1);
            readOnly();
        });
        changesCart("changed parent with loaded children, a read-only method, then save", cart -> {
            assertThat(cart.positions).hasSize(1);
            readOnly();
            service.required(() -> service.entities.merge(cart));
        });
        changesCart("changed parent with loaded children, then save", cart -> {
            assertThat(cart.positions).hasSize(1);
            service.required(() -> service.entities.merge(cart));
        });
        changesCart("changed parent, a read-only method, then save of a copy", cart -> {
            readOnly();
            Cart copy = service.entities.find(Cart.class, 1);
            copy.paid = Instant.now();
            service.required(() -> service.entities.merge(copy));
        });
        changesCart("reference to a new entity that is saved after a read-only method", cart -> {
            readOnly();
            cart.successor = new Cart();
            cart.successor.id = 2;
            service.required(() -> {
                service.entities.persist(cart.successor);
                service.entities.merge(cart);
            });
        });
        changesCart("changes before and after a read-only method, then save", cart -> {
            readOnly();
            cart.paid = Instant.now();
            service.required(() -> service.entities.merge(cart));
        });
        cases.put("child that is changed before and after a read-only method", () -> {
            String before = one("SELECT amount FROM cart_position");
            assertThatThrownBy(() -> commit(() -> {
                        Position position =
                                service.entities.find(Cart.class, 1).positions.get(0);
                        position.amount = 2;
                        readOnly();
                        position.amount = 3;
                    }))
                    .hasStackTraceContaining(JoinedProblem.DETACHED_ENTITY.tag())
                    .hasStackTraceContaining("Position after");
            assertThat(one("SELECT amount FROM cart_position")).isEqualTo(before);
        });
        changesCart("entity that is loaded again after a read-only method", cart -> {
            readOnly();
            cart.paid = Instant.now();
            service.entities.find(Cart.class, 1).paid = cart.paid;
        });
        return run("initiator");
    }

    @TestFactory
    Stream<DynamicTest> caches() {
        cases.put("transaction-aware eviction, cache-aside read, then write", () -> {
            assertThat(free("aware")).isEqualTo(100);
            commit(() -> service.required(() -> {
                cache("aware").evict(1);
                service.jdbc.update("UPDATE item SET free = ?", free("aware") - 1);
            }));
            assertThat(free("aware")).isEqualTo(99);
        });
        cases.put("transaction-aware eviction, write, cache-aside read, then write", () -> {
            assertThat(free("aware")).isEqualTo(100);
            commit(() -> service.required(() -> {
                service.jdbc.update("UPDATE item SET free = 99");
                cache("aware").evict(1);
                free("aware");
                service.jdbc.update("UPDATE item SET free = 98");
            }));
            assertThat(free("aware")).isEqualTo(98);
        });
        cases.put("put that another request evicts and loads again", () -> {
            commit(() -> {
                service.jdbc.update("UPDATE item SET free = 99");
                cache("plain").put(1, 99);
                inOtherRequest(() -> {
                    cache("plain").clear();
                    free("plain");
                });
            });
            assertThat(free("plain")).isEqualTo(99);
        });
        cases.put("eviction and cache-aside read that another request repeats", () -> {
            commit(() -> {
                service.jdbc.update("UPDATE item SET free = 99");
                cache("plain").evict(1);
                free("plain");
                inOtherRequest(() -> {
                    cache("plain").clear();
                    free("plain");
                });
            });
            assertThat(free("plain")).isEqualTo(99);
        });
        cases.put("MyBatis cache that another request fills", () -> {
            CachingService.Items items = service.context.getBean(CachingService.Items.class);
            commit(() -> {
                items.take(1);
                inOtherRequest(() -> items.free(1));
                assertThat(items.free(1)).isEqualTo(99);
            });
            assertThat(items.free(1)).isEqualTo(99);
        });
        return run("plain", "initiator");
    }

    @TestFactory
    Stream<DynamicTest> discardedPut(CapturedOutput output) {
        cases.put("put after a transaction-aware eviction and a miss is stored or reported", () -> {
            Supplier<Cache> tokens =
                    () -> service.context.getBean("aware", CacheManager.class).getCache("tokens");
            tokens.get().clear();

            commit(() -> {
                service.required(() -> tokens.get().evict(1));
                if (tokens.get().get(1) == null) {
                    tokens.get().put(1, "token");
                }
            });

            if (tokens.get().get(1) == null) {
                assertThat(output).contains(CacheProblem.PUT_DISCARDED.tag(), "cache 'tokens'");
            }
        });
        return run("plain", "initiator");
    }

    @TestFactory
    Stream<DynamicTest> sql() {
        cases.put("reads, generated ID and independent write", () -> {
            commit(() -> {
                service.required(() -> one("SELECT n FROM counter"));
                service.required(() -> one("SELECT reverse('a')"));
                service.required(() -> service.entities.persist(new OrdinaryService.Movement()));
                service.in(Propagation.NOT_SUPPORTED, () -> service.insert("a"));
                service.required(() -> service.insert("b"));
            });
            assertThat(service.entries()).containsExactly("a", "b");
        });
        cases.put("only reads", () -> commit(() -> service.required(() -> one("SELECT n FROM counter"))));
        if (DatabaseServer.isDefault()) { // a pooler keeps no session state
            addPostgresCases();
        } else if (!DatabaseServer.isPostgres()) {
            addMySqlCases();
        }
        return run("plain", "initiator", "called");
    }

    private void addPostgresCases() {
        runsTwice("SET statement_timeout = 90000", "RESET statement_timeout");
        runsTwice("SET LOCAL ROLE postgres", "RESET ROLE");
        runsTwice("SET TIME ZONE -7", "RESET TIME ZONE");
        runsTwice("SET SCHEMA 'public'", "RESET ALL");
        cases.put(
                "rollback to an SQL savepoint undoes SET",
                () -> commit(() -> {
                    service.required(() -> {
                        service.jdbc.execute("SAVEPOINT attempt");
                        service.jdbc.execute("SET app.mode = 'admin'");
                        service.jdbc.execute("ROLLBACK TO attempt");
                    });
                    assertThat(one("SELECT current_setting('app.mode', true)")).isNullOrEmpty();
                }));
        cases.put(
                "local setting with a bound flag ends with its transaction",
                () -> commit(() -> service.in(
                        Propagation.NOT_SUPPORTED,
                        () -> service.withConnection(connection -> {
                            connection.setAutoCommit(false);
                            OrdinaryService.on(connection)
                                    .queryForList("SELECT set_config('app.who', ?, ?)", "acme", true);
                            connection.commit();
                            OrdinaryService.on(connection).execute("SET app.other = 1");
                            connection.rollback();
                            connection.setAutoCommit(true);
                            assertThat(OrdinaryService.on(connection)
                                            .queryForObject("SELECT current_setting('app.who', true)", String.class))
                                    .isNullOrEmpty();
                        }))));
        for (String arguments : List.of("?, true", "?, 't'", "coalesce(nullif(?, ''), 'none'), true")) {
            cases.put(
                    "local setting does not reach the next transaction of its connection: " + arguments,
                    () -> commit(() -> service.in(
                            Propagation.NOT_SUPPORTED,
                            () -> service.withConnection(connection -> {
                                connection.setAutoCommit(false);
                                OrdinaryService.on(connection)
                                        .queryForList("SELECT set_config('app.tenant', " + arguments + ")", "acme");
                                connection.commit();
                                connection.setAutoCommit(true);
                                assertThat(OrdinaryService.on(connection)
                                                .queryForObject("SELECT current_setting('app.tenant')", String.class))
                                        .isEmpty();
                            }))));
        }

        cases.put("setting that precedes a failed statement", () -> {
            commit(() -> {
                service.required(() -> service.insert("a"));
                assertThatThrownBy(() -> service.required(() -> {
                            service.jdbc.execute("SET app.step = 2");
                            service.insert("a");
                        }))
                        .hasMessageContaining("duplicate");
                service.required(() -> service.insert("b"));
            });
            assertThat(service.entries()).containsExactly("a", "b");
        });
    }

    private void addMySqlCases() {
        runsTwice("SET SESSION group_concat_max_len = 100000", "SET SESSION group_concat_max_len = DEFAULT");
        runsTwice("SET @old = @@unique_checks, unique_checks = 0", "SET unique_checks = @old");
        runsTwice("SET long_query_time = 1.5", "SET long_query_time = DEFAULT");
        cases.put(
                "variable that a query assigns does not return to its first value",
                () -> commit(() -> {
                    service.required(() -> {
                        service.jdbc.execute("SET @n = 0");
                        service.jdbc.update("UPDATE item SET free = (@n := free - 1)");
                    });
                    service.required(() -> assertThat(one("SELECT @n")).isEqualTo("99"));
                }));
    }

    private void runsTwice(String setting, String reset) {
        cases.put(setting, () -> {
            commit(() -> List.of("a", "b")
                    .forEach(id -> service.required(() -> {
                        service.jdbc.execute(setting);
                        service.withConnection(
                                second -> OrdinaryService.on(second).execute("SELECT 1"));
                        service.insert(id);
                        service.jdbc.execute(reset);
                    })));
            assertThat(service.entries()).containsExactly("a", "b");
        });
    }

    private void changesCart(String name, Consumer<Cart> rest) {
        cases.put(name, () -> {
            commit(() -> {
                Cart cart = service.entities.find(Cart.class, 1);
                cart.state = "paid";
                rest.accept(cart);
            });
            assertThat(one("SELECT state FROM cart WHERE id = 1")).isEqualTo("paid");
            assertThat(one("SELECT count(*) FROM cart_position")).isEqualTo("1");
        });
    }

    private void readOnly() {
        TransactionTemplate template = service.template();
        template.setReadOnly(true);
        template.executeWithoutResult(status -> one("SELECT n FROM counter"));
    }

    private int free(String manager) {
        Integer free = cache(manager).get(1, Integer.class);
        if (free == null) {
            free = Integer.valueOf(one("SELECT free FROM item"));
            cache(manager).put(1, free);
        }
        return free;
    }

    /** Only the name of the plain cache is declared, so the transaction-aware one counts as not reloadable. */
    private Cache cache(String manager) {
        return service.context.getBean(manager, CacheManager.class).getCache(manager);
    }

    private String one(String sql) {
        return service.jdbc.queryForObject(sql, String.class);
    }

    private static void inOtherRequest(Runnable code) {
        CompletableFuture.runAsync(code, task -> new Thread(task).start()).join();
    }

    private void commit(Runnable code) {
        if (isPlain) {
            code.run();
        } else {
            order.context.getBean(Initiator.class).run(() -> service.runFor(order, code));
            cluster.awaitNothingPrepared();
        }
    }

    private Stream<DynamicTest> run(String... roles) {
        return cases.entrySet().stream().flatMap(one -> Stream.of(roles)
                .map(role -> DynamicTest.dynamicTest(role + ": " + one.getKey(), () -> {
                    service = role.equals("called") ? stock : order;
                    isPlain = role.equals("plain");
                    Stream.of(
                                    "DELETE FROM entry",
                                    "DELETE FROM cart",
                                    "INSERT INTO cart VALUES (1, 0, 'new', NULL, NULL)",
                                    "UPDATE item SET free = 100")
                            .forEach(service.jdbc::execute);
                    cache("plain").clear();
                    cache("aware").clear();
                    one.getValue().run();
                })));
    }

    private static OrdinaryService startService(String name, String target) {
        Stream.of(
                        "CREATE TABLE cart (id INT PRIMARY KEY, version INT, state VARCHAR(9), paid TIMESTAMP NULL, successor_id INT)",
                        "CREATE TABLE cart_position (id INT PRIMARY KEY, version INT, cart_id INT, amount INT)",
                        "INSERT INTO cart_position VALUES (1, 0, 1, 1)",
                        "CREATE TABLE item (id INT PRIMARY KEY, free INT)",
                        "INSERT INTO item VALUES (1, 100)")
                .forEach(sql -> cluster.jdbc(name).sql(sql).update());
        return new OrdinaryService(
                cluster,
                name,
                ServiceMode.JOINED,
                "distlock.txn.http.targets." + target,
                "spring.main.sources=" + Beans.class.getName());
    }

    @Import(Initiator.class)
    static class Lookup {

        @Cacheable("plain")
        public int free(int id) {
            return 100;
        }
    }

    @EnableCaching
    @Import(Lookup.class)
    static class Beans {

        @Bean
        @Primary
        PersistenceManagedTypes carts() {
            return PersistenceManagedTypes.of(
                    Cart.class.getName(), Position.class.getName(), OrdinaryService.Movement.class.getName());
        }

        @Bean
        @Primary
        CacheManager plain() {
            return new ConcurrentMapCacheManager();
        }

        @Bean
        CacheManager aware() {
            return new TransactionAwareCacheManagerProxy(new ConcurrentMapCacheManager());
        }

        @Bean
        CachingService.Items cachedItems(SqlSessionTemplate sessions) {
            sessions.getConfiguration().addMapper(CachingService.Items.class);
            return sessions.getMapper(CachingService.Items.class);
        }
    }

    static class Initiator {

        @DistributedTransaction(timeout = "5m")
        public void run(Runnable code) {
            code.run();
        }
    }

    @Entity(name = "cart")
    static class Cart {
        @Id
        Integer id;

        @Version
        Integer version;

        String state;
        Instant paid;

        @ManyToOne
        Cart successor;

        @OneToMany(mappedBy = "cart", cascade = CascadeType.ALL, orphanRemoval = true)
        List<Position> positions = new ArrayList<>();
    }

    @Entity(name = "cart_position")
    static class Position {
        @Id
        Integer id;

        @Version
        Integer version;

        Integer amount;

        @ManyToOne
        Cart cart;
    }
}
