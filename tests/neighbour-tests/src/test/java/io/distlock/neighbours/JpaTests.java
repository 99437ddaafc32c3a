package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.txn.TransactionCoordinator;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.spring.starter.RedissonAutoConfigurationV4;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.annotation.Transactional;

/** Entities, locks and decisions in one database, all as Spring Boot sets it up: with ten connections for the application. */
@SpringBootTest(properties = {"distlock.store=jdbc", "distlock.wait-time=1m"})
@Tag("slow")
class JpaTests {

    private static final int CALLERS = 100;

    @Autowired
    private Stock stock;

    @Test
    void hundredCallersAtOnceLoseNoUpdate() throws Exception {
        stock.put("chair");
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            CompletableFuture.allOf(IntStream.range(0, CALLERS)
                            .mapToObj(i -> CompletableFuture.runAsync(() -> stock.add("chair"), callers))
                            .toArray(CompletableFuture[]::new))
                    .get(TestTimeout.SECONDS, TimeUnit.SECONDS);
        } finally {
            callers.shutdownNow();
        }

        assertThat(stock.pieces("chair")).isEqualTo(CALLERS);
    }

    @Test
    void entityIsWrittenWithTheLetterOrNotAtAll(@Autowired Orders orders, @Autowired Mail mail) {
        orders.order(stock::put, "lamp");
        assertThatIllegalArgumentException().isThrownBy(() -> orders.order(stock::put, ""));

        assertThat(stock.pieces("lamp")).isZero();
        assertThat(stock.has("")).isFalse();
        assertThat(mail.sent()).isEqualTo(1);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(exclude = {RedissonAutoConfigurationV4.class, R2dbcAutoConfiguration.class})
    static class Application {

        @Bean
        Stock stock() {
            return new Stock();
        }

        @Bean
        Mail mail() {
            return new Mail();
        }

        @Bean
        Orders orders(TransactionCoordinator transactions) {
            return new Orders(transactions);
        }
    }

    static class Stock {

        @PersistenceContext
        private EntityManager entities;

        @Transactional
        public void put(String name) {
            Article article = new Article();
            article.name = name;
            entities.persist(article);
        }

        @DistributedLock(name = "stock", key = "#name", waitTime = "1m")
        @Transactional
        public void add(String name) {
            entities.find(Article.class, name).pieces++;
        }

        public boolean has(String name) {
            return entities.find(Article.class, name) != null;
        }

        public int pieces(String name) {
            return entities.find(Article.class, name).pieces;
        }
    }

    @Entity(name = "article")
    static class Article {

        @Id
        private String name;

        private int pieces;
    }
}
