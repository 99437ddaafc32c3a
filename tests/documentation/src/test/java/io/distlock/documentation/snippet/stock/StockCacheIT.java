package io.distlock.documentation.snippet.stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.RedisServer;
import io.distlock.txn.DistributedTransaction;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.transaction.support.TransactionOperations;

class StockCacheIT {

    @Test
    void entryIsEvictedOnlyOnceTheDistributedTransactionHasCommitted() {
        try (PostgresServer database = PostgresServer.start();
                RedisServer server = RedisServer.start();
                ConfigurableApplicationContext context = new SpringApplicationBuilder(Checkout.class, StockCache.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                "--spring.application.name=stock",
                                "--spring.datasource.url=" + database.jdbcUrl(),
                                "--spring.datasource.username=postgres",
                                "--spring.data.redis.host=" + server.host(),
                                "--spring.data.redis.port=" + server.port(),
                                "--distlock.initialize-schema=always",
                                "--distlock.txn.services=stock",
                                "--distlock.txn.http.enabled=false")) {
            StringRedisTemplate redis = context.getBean(StringRedisTemplate.class);
            Checkout checkout = context.getBean(Checkout.class);
            Runnable assertCached = () -> assertThat(redis.hasKey("stock:book")).isTrue();
            redis.opsForValue().set("stock:book", "10");

            assertThatThrownBy(() -> checkout.place(() -> {
                        throw new IllegalStateException("declined");
                    }))
                    .hasMessage("declined");
            assertCached.run();
            checkout.place(assertCached);

            assertThat(redis.hasKey("stock:book")).isFalse();
        }
    }

    @EnableAutoConfiguration
    static class Checkout {

        private final TransactionOperations local;
        private final ApplicationEventPublisher events;

        Checkout(TransactionOperations local, ApplicationEventPublisher events) {
            this.local = local;
            this.events = events;
        }

        @DistributedTransaction(timeout = "10m")
        public void place(Runnable afterLocalCommit) {
            local.executeWithoutResult(status -> events.publishEvent(new StockCache.StockDeducted("book")));
            afterLocalCommit.run();
        }
    }
}
