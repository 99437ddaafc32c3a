package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.DistributedTransaction;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.retry.annotation.Retry;
import io.github.resilience4j.springboot.circuitbreaker.autoconfigure.CircuitBreakerAutoConfiguration;
import io.github.resilience4j.springboot.retry.autoconfigure.RetryAutoConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Resilience4j's annotations on a {@code @DistributedTransaction} method, with its own auto-configuration and order. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class HiddenExceptionTests {

    private static final String FALLBACK = "fallback";
    private static final AtomicLong REPORTS = new AtomicLong();
    private static final AtomicLong LOSSES = new AtomicLong();

    private static ConfigurableApplicationContext context;
    private static Purchases orders;
    private static JdbcTemplate jdbc;

    @BeforeAll
    static void start() {
        context = runAsService();
        orders = context.getBean(Purchases.class);
        jdbc = context.getBean(JdbcTemplate.class);
        ApplicationProblems.of(context.getBeanFactory()).counts().observe((key, count) -> {
            if (key.problem().equals(TransactionProblem.HIDDEN_EXCEPTION)) {
                REPORTS.addAndGet(count);
            } else if (key.problem().equals(TransactionProblem.WRITE_AFTER_ROLLBACK)) {
                LOSSES.addAndGet(count);
            }
        });
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void reset() {
        jdbc.update("DELETE FROM entry");
        REPORTS.set(0);
        LOSSES.set(0);
    }

    @Test
    void fallbackThatCommitsAWriteWarnsOnce(CapturedOutput output) {
        int logged = output.length();

        assertThat(orders.withBreaker(HiddenExceptionTests::writeAndFail)).isEqualTo(FALLBACK);
        assertThat(orders.withBreaker(HiddenExceptionTests::writeAndFail)).isEqualTo(FALLBACK);

        assertThat(entries(jdbc)).hasSize(2);
        assertThat(REPORTS).hasValue(2);
        assertThat(output.getAll().substring(logged))
                .containsOnlyOnce(TransactionProblem.HIDDEN_EXCEPTION.tag())
                .contains("Purchases.withBreaker threw java.lang.IllegalStateException", "Move the fallback");
    }

    @Test
    void fallbackOnTheCallerRollsBack() {
        assertThat(context.getBean(Checkout.class).withBreaker(HiddenExceptionTests::writeAndFail))
                .isEqualTo(FALLBACK);

        assertSilent(0);
    }

    @Test
    void fallbackOfAMethodThatJoinsWarns() {
        orders.plain(() -> orders.withFallbackAfterRetries(HiddenExceptionTests::writeAndFail));

        assertThat(entries(jdbc)).hasSize(2);
        assertThat(REPORTS).hasValue(1);
    }

    @Test
    void successfulRetryIsSilent() {
        AtomicInteger attempts = new AtomicInteger();

        String result = orders.withFallbackAfterRetries(() -> {
            if (attempts.incrementAndGet() == 1) {
                fail();
            }
            write(jdbc);
        });

        assertThat(result).isEqualTo("placed");
        assertSilent(1);
    }

    @Test
    void cacheHitIsSilent() {
        assertThatThrownBy(() -> orders.cached(HiddenExceptionTests::fail)).hasMessage("declined");
        orders.cached(() -> {});

        orders.plain(() -> {
            write(jdbc);
            orders.cached(HiddenExceptionTests::fail);
        });

        assertSilent(1);
    }

    @Test
    void exceptionThatWouldCommitIsSilent() throws IOException {
        assertThat(orders.withoutRollback(HiddenExceptionTests::writeAndFail)).isEqualTo(FALLBACK);
        assertThat(orders.withCheckedException(() -> write(jdbc))).isEqualTo(FALLBACK);

        assertSilent(2);
    }

    @Test
    void fallbackWithoutAWriteIsSilent() {
        orders.withBreaker(() -> {
            entries(jdbc);
            jdbc.update("UPDATE entry SET id = 2 WHERE id = 0");
            fail();
        });

        assertSilent(0);
    }

    @Test
    void writeThatALocalTransactionHasUndoneIsSilent() {
        assertThat(orders.withLocalTransaction(HiddenExceptionTests::writeAndFail))
                .isEqualTo(FALLBACK);

        assertSilent(0);
    }

    @Test
    void insertOfAFallbackThatRollsBackThrows(CapturedOutput output) {
        orders.withLocalTransaction(HiddenExceptionTests::writeAndFail);
        assertThat(output).doesNotContain(TransactionProblem.WRITE_AFTER_ROLLBACK.tag());

        assertThatThrownBy(() -> orders.withWritingFallback(HiddenExceptionTests::writeAndFail))
                .isInstanceOf(UnexpectedRollbackException.class)
                .hasMessageContaining(TransactionProblem.LOST_WRITE.tag());

        assertThat(entries(jdbc)).isEmpty();
        assertThat(REPORTS).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeOfARetryIsStored(boolean failsAtCommit) {
        assertThat(orders.withRetriedLocalTransaction(failingOnce(failsAtCommit, () -> write(jdbc))))
                .isEqualTo("placed");

        assertSilent(1);
    }

    @Test
    void retryThatChangesNoRowIsSilent() {
        orders.withRetriedLocalTransaction(
                failingOnce(false, () -> jdbc.update("UPDATE entry SET id = 2 WHERE id = 0")));

        assertSilent(0);
    }

    @Test
    void requestedRollbackIsSilent() {
        orders.plain(() -> {
            write(jdbc);
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        });

        assertSilent(0);
    }

    @Test
    void writeOfARetryOnTheCallerRemains() {
        context.getBean(Checkout.class).withRetry(failingOnce(true, () -> write(jdbc)));

        assertSilent(1);
    }

    @Test
    void writeOfAFallbackOnTheCallerRemains() {
        context.getBean(Checkout.class).withWritingFallback(HiddenExceptionTests::writeAndFail);

        assertSilent(1);
    }

    @Test
    void writeUnderJtaWithoutServicesWarns(CapturedOutput output) {
        try (ConfigurableApplicationContext jta = run("distlock.txn.xa.enabled=true", "distlock.txn.log.type=jdbc")) {
            JdbcTemplate own = jta.getBean(JdbcTemplate.class);
            Purchases purchases = jta.getBean(Purchases.class);

            purchases.withBreaker(() -> {
                entries(own);
                fail();
            });
            assertThat(output).doesNotContain(TransactionProblem.HIDDEN_EXCEPTION.tag());
            purchases.withBreaker(() -> {
                write(own);
                fail();
            });

            assertThat(output).containsOnlyOnce(TransactionProblem.HIDDEN_EXCEPTION.tag());
        }
    }

    @Test
    void transactionThatRollsBackAnywayIsSilent() {
        assertThatThrownBy(() -> orders.plain(() -> {
                    orders.withBreaker(HiddenExceptionTests::writeAndFail);
                    fail();
                }))
                .hasMessage("declined");

        assertSilent(0);
    }

    @Test
    void rejectionRollsBack() {
        try (ConfigurableApplicationContext rejecting =
                runAsService("distlock.diagnostics.reject=" + TransactionProblem.HIDDEN_EXCEPTION.id())) {
            JdbcTemplate own = rejecting.getBean(JdbcTemplate.class);

            assertThatThrownBy(() -> rejecting.getBean(Purchases.class).withBreaker(() -> {
                        write(own);
                        fail();
                    }))
                    .isInstanceOf(UnexpectedRollbackException.class)
                    .hasStackTraceContaining(TransactionProblem.HIDDEN_EXCEPTION.tag());
            assertThat(entries(own)).isEmpty();
        }
    }

    private static ConfigurableApplicationContext runAsService(String... properties) {
        return run(Stream.concat(
                        Stream.of(properties),
                        Stream.of(
                                "distlock.txn.services=shop",
                                "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more"))
                .toArray(String[]::new));
    }

    private static ConfigurableApplicationContext run(String... properties) {
        ConfigurableApplicationContext started = new SpringApplicationBuilder(JdbcApplication.class, Shop.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .properties(
                        "spring.application.name=shop",
                        "spring.data.jdbc.repositories.enabled=false",
                        "spring.data.redis.repositories.enabled=false",
                        "logging.level.io.distlock.problems=warn",
                        "distlock.store=memory",
                        "resilience4j.retry.instances.order.max-attempts=2",
                        "resilience4j.retry.instances.order.wait-duration=1ms")
                .run();
        started.getBean(JdbcTemplate.class).execute("CREATE TABLE entry (id INT)");
        return started;
    }

    private static void assertSilent(int rows) {
        assertThat(entries(jdbc)).hasSize(rows);
        assertThat(REPORTS).hasValue(0);
        assertThat(LOSSES).hasValue(0);
    }

    /** The first attempt writes and fails: in the method, or at its local commit as with JPA's optimistic locking. */
    private static Runnable failingOnce(boolean atCommit, Runnable retry) {
        AtomicInteger attempts = new AtomicInteger();
        return () -> {
            if (attempts.incrementAndGet() > 1) {
                retry.run();
            } else if (atCommit) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        writeAndFail();
                    }
                });
            } else {
                writeAndFail();
            }
        };
    }

    private static List<?> entries(JdbcTemplate database) {
        return database.queryForList("SELECT id FROM entry");
    }

    private static void write(JdbcTemplate database) {
        database.update("INSERT INTO entry VALUES (1)");
    }

    private static void writeAndFail() {
        write(jdbc);
        fail();
    }

    private static void fail() {
        throw new IllegalStateException("declined");
    }

    @EnableCaching
    @Import({CircuitBreakerAutoConfiguration.class, RetryAutoConfiguration.class, Purchases.class, Checkout.class})
    static class Shop {

        @Bean
        CacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Purchases {

        @DistributedTransaction
        public String plain(Runnable work) {
            return place(work);
        }

        @DistributedTransaction
        @CircuitBreaker(name = "order", fallbackMethod = FALLBACK)
        public String withBreaker(Runnable work) {
            return place(work);
        }

        @DistributedTransaction
        @Retry(name = "order", fallbackMethod = FALLBACK)
        public String withFallbackAfterRetries(Runnable work) {
            return place(work);
        }

        @DistributedTransaction
        @CircuitBreaker(name = "order", fallbackMethod = FALLBACK)
        @Transactional
        public String withLocalTransaction(Runnable work) {
            return place(work);
        }

        @DistributedTransaction
        @CircuitBreaker(name = "order", fallbackMethod = "pending")
        @Transactional
        public String withWritingFallback(Runnable work) {
            return place(work);
        }

        public String pending(Runnable work, Exception cause) {
            write(jdbc);
            return FALLBACK;
        }

        @DistributedTransaction
        @Retry(name = "order")
        @Transactional
        public String withRetriedLocalTransaction(Runnable work) {
            return place(work);
        }

        @DistributedTransaction
        @Transactional
        public String local(Runnable work) {
            return place(work);
        }

        @DistributedTransaction(noRollbackFor = IllegalStateException.class)
        @CircuitBreaker(name = "order", fallbackMethod = FALLBACK)
        public String withoutRollback(Runnable work) {
            return place(work);
        }

        @DistributedTransaction(noRollbackFor = IOException.class)
        @CircuitBreaker(name = "order", fallbackMethod = FALLBACK)
        public String withCheckedException(Runnable work) throws IOException {
            work.run();
            throw new IOException("No receipt");
        }

        @DistributedTransaction
        @Cacheable(cacheNames = "orders", key = "'only'")
        public String cached(Runnable work) {
            return place(work);
        }

        public String fallback(Runnable work, Exception cause) {
            return FALLBACK;
        }

        private static String place(Runnable work) {
            work.run();
            return "placed";
        }
    }

    static class Checkout {

        @Autowired
        private Purchases orders;

        @Retry(name = "order")
        public String withRetry(Runnable work) {
            return orders.local(work);
        }

        @CircuitBreaker(name = "order", fallbackMethod = FALLBACK)
        public String withBreaker(Runnable work) {
            return orders.plain(work);
        }

        @CircuitBreaker(name = "order", fallbackMethod = "pending")
        public String withWritingFallback(Runnable work) {
            return orders.plain(work);
        }

        public String pending(Runnable work, Exception cause) {
            write(jdbc);
            return FALLBACK;
        }

        public String fallback(Runnable work, Exception cause) {
            return FALLBACK;
        }
    }
}
