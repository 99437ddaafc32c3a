package io.distlock.microservices.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.client.RestClient;

/** Caches agree with the database after either outcome, in initiators and called services of every mode. */
class CachesIT {

    private static final AtomicInteger IDS = new AtomicInteger();
    private static final Map<String, ConfigurableApplicationContext> SERVICES = new HashMap<>();

    private static Cluster cluster;

    private final int id = IDS.incrementAndGet();
    private Place place;
    private ConfigurableApplicationContext service;
    private CachingService.Stock stock;

    enum Place {
        JOINED_INITIATOR("stock", "stock"),
        JOINED_CALL("order", "stock"),
        JTA_INITIATOR("order", "order"),
        JTA_CALL("stock", "order"),
        UNLISTED_INITIATOR("account", "account");

        final String initiator;
        final String worker;

        Place(String initiator, String worker) {
            this.initiator = initiator;
            this.worker = worker;
        }
    }

    enum Form {
        ANNOTATIONS,
        SYNC_AND_ALL_ENTRIES,
        TRANSACTION_AWARE,
        PROGRAMMATIC,
        MYBATIS
    }

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        start("stock", ServiceMode.JOINED.configuration());
        start("order", ServiceMode.JTA.configuration());
        start("account", "distlock.txn.xa.enabled=false");
    }

    private static void start(String name, String mode) {
        cluster.jdbc(name)
                .sql("CREATE TABLE item (id INT PRIMARY KEY, free INT)")
                .update();
        String url = "spring.datasource.url=" + cluster.url(name) + RecordingSockets.URL_PARAMETERS;
        SERVICES.put(name, cluster.start(name, CachingService.class, mode, url, "distlock.txn.recovery.interval=1h"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static Stream<Arguments> forms() {
        return Stream.of(Place.values())
                .flatMap(place -> Stream.of(Form.values()).map(form -> Arguments.of(place, form)));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void evictionIsRepeatedAfterTheCommit(Place where, Form form) {
        use(where);

        commit(
                () -> {
                    assertThat(read(form)).isEqualTo(100);
                    stock.locally(() -> take(form));
                },
                () -> assertThat(elsewhere(() -> read(form))).isEqualTo(100));

        Cluster.eventually(() -> assertThat(read(form)).isEqualTo(99));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void onlyTheTransactionReadsItsWrites(Place where, Form form) {
        use(where);

        rollBack(() -> {
            take(form);
            assertThat(read(form)).isEqualTo(99);
            assertThat(elsewhere(() -> read(form))).isEqualTo(100);
            assertThat(read(form)).isEqualTo(99);
        });

        assertThat(read(form)).isEqualTo(100);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void valueFromAWriteDoesNotOutlastTheRollback(Place where, Form form) {
        use(where);

        rollBack(() -> {
            stock.takeWithoutEviction(id);
            assertThat(read(form)).isEqualTo(99);
        });

        Cluster.eventually(() -> assertThat(read(form)).isEqualTo(100));
    }

    @ParameterizedTest
    @EnumSource
    void lookupFillsTheCache(Place where) {
        use(where);

        commit(() -> stock.free(id), () -> {});
        stock.takeWithoutEviction(id);

        assertThat(stock.free(id)).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource
    void storedValuesSurviveOnlyACommit(Place where) {
        use(where);
        Runnable work = () -> {
            stock.locally(() -> {
                stock.take(id);
                cache("plain", "tokens").clear();
                stock.issue(id);
                cache("aware", "tokens").put(-id, "later");
            });
            assertThat(cache("aware", "tokens").get(id, String.class)).isEqualTo("token");
            assertThat(cache("aware", "tokens").get(-id, String.class)).isEqualTo("later");
            assertThat(elsewhere(() -> cache("aware", "tokens").get(-id))).isNull();
        };
        Object entries = cache("plain", "tokens").getNativeCache();

        rollBack(work);
        Cluster.eventually(() -> assertThat(entries).isEqualTo(Map.of()));
        commit(work, () -> {});
        Cluster.eventually(() -> assertThat(entries).isEqualTo(Map.of(id, "token", -id, "later")));
    }

    @Test
    void localRollbackDiscardsATransactionAwarePut() {
        use(Place.JOINED_INITIATOR);
        Runnable failing = () -> {
            cache("aware", "tokens").put(id, "token");
            throw new IllegalStateException("declined");
        };

        commit(() -> assertThatThrownBy(() -> stock.locally(failing)).hasMessage("declined"), () -> {});

        assertThat(cache("aware", "tokens").get(id)).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"JOINED_CALL", "JTA_CALL"})
    void lookupsAndEvictionsWriteNoOutcomeMarker(Place where) {
        use(where);
        AtomicReference<List<String>> untilVote = new AtomicReference<>();

        commit(
                () -> {
                    RecordingSockets.REQUESTS.clear();
                    stock.free(id);
                    stock.locally(() -> Stream.of(Form.values()).forEach(this::take));
                    Stream.of(Form.values()).forEach(this::read);
                },
                () -> untilVote.set(List.copyOf(RecordingSockets.REQUESTS)));

        assertThat(untilVote.get()).anyMatch(sql -> sql.contains("PREPARE")).noneMatch(sql -> sql.contains("INSERT"));
    }

    @ParameterizedTest
    @EnumSource
    void handWrittenLookupAfterAnEvictionDoesNotOutlastTheRollback(Place where) {
        use(where);

        rollBack(() -> {
            take(Form.PROGRAMMATIC);
            assertThat(cache("plain", "own").get(id)).isNull();
            cache("plain", "own").put(id, stock.free(id));
        });

        Cluster.eventually(() -> assertThat(cache("plain", "own").get(id)).isNull());
    }

    @ParameterizedTest
    @EnumSource
    void transactionAwareEvictionInAnAfterCommitCallbackKeepsTheOnlyCopyUntilThen(Place where) {
        use(where);
        cache("aware", "vouchers").put(id, "voucher");
        Runnable redeem = () -> stock.locally(() -> {
            stock.take(id);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    cache("aware", "vouchers").evictIfPresent(id);
                }
            });
        });

        rollBack(redeem);
        assertThat(cache("aware", "vouchers").get(id)).isNotNull();

        commit(redeem, () -> {});
        Cluster.eventually(() -> assertThat(cache("aware", "vouchers").get(id)).isNull());
    }

    @ParameterizedTest
    @EnumSource
    void transactionAwareEvictionOfTheOnlyCopyFollowsTheOutcome(Place where) {
        use(where);
        cache("aware", "vouchers").put(id, "voucher");
        Runnable redeem = () -> stock.locally(() -> {
            stock.take(id);
            cache("aware", "vouchers").evict(id);
        });

        rollBack(redeem);
        assertThat(cache("aware", "vouchers").get(id)).isNotNull();

        commit(redeem, () -> {});
        Cluster.eventually(() -> assertThat(cache("aware", "vouchers").get(id)).isNull());
    }

    private void use(Place where) {
        place = where;
        service = SERVICES.get(where.worker);
        stock = service.getBean(CachingService.Stock.class);
        cluster.jdbc(where.worker)
                .sql("INSERT INTO item VALUES (?, 100)")
                .param(id)
                .update();
    }

    private int read(Form form) {
        return switch (form) {
            case ANNOTATIONS -> stock.free(id);
            case SYNC_AND_ALL_ENTRIES -> stock.freeSync(id);
            case TRANSACTION_AWARE -> stock.freeAware(id);
            case PROGRAMMATIC -> cache("plain", "own").get(id, () -> stock.free(id));
            case MYBATIS -> service.getBean(CachingService.Items.class).free(id);
        };
    }

    private void take(Form form) {
        switch (form) {
            case ANNOTATIONS -> stock.take(id);
            case SYNC_AND_ALL_ENTRIES -> stock.clearAndTake(id);
            case TRANSACTION_AWARE -> stock.takeAware(id);
            case PROGRAMMATIC -> {
                stock.take(id);
                cache("plain", "own").evict(id);
            }
            case MYBATIS -> service.getBean(CachingService.Items.class).take(id);
        }
    }

    private Cache cache(String manager, String name) {
        return service.getBean(manager, CacheManager.class).getCache(name);
    }

    private void rollBack(Runnable work) {
        assertThatThrownBy(() -> commit(work, () -> {
                    throw new IllegalStateException("declined");
                }))
                .hasRootCauseMessage("declined");
    }

    private void commit(Runnable work, Runnable beforeDecision) {
        ConfigurableApplicationContext initiator = SERVICES.get(place.initiator);
        service.getBean(CachingService.Handler.class).work = work;
        try {
            Cluster.inTransaction(initiator, () -> {
                if (place.initiator.equals(place.worker)) {
                    work.run();
                } else {
                    ClientHttpRequestFactory http = new SimpleClientHttpRequestFactory();
                    initiator
                            .getBean(RestClient.Builder.class)
                            .requestFactory((uri, method) ->
                                    http.createRequest(Cluster.address(service).resolve("/work"), method))
                            .build()
                            .post()
                            .uri("http://" + place.worker + "/work")
                            .retrieve()
                            .toBodilessEntity();
                }
                beforeDecision.run();
            });
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static <T> T elsewhere(Supplier<T> request) {
        return CompletableFuture.supplyAsync(request, task -> new Thread(task).start())
                .join();
    }
}
