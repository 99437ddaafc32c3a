package io.distlock.lock.interceptor.session;

import static io.distlock.lock.interceptor.session.Shop.acquireHandle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.PostgresServer;
import io.distlock.lock.interceptor.session.Shop.Article;
import io.distlock.lock.interceptor.session.Shop.Item;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.dao.OptimisticLockingFailureException;

/** Covers concurrent requests, and PostgreSQL's large objects, which need a transaction. */
class EntityReloadIT {

    private static PostgresServer postgres;
    private static HikariDataSource pool;
    private static Shop shop;

    @BeforeAll
    static void start() {
        postgres = PostgresServer.start();
        pool = new HikariDataSource();
        pool.setDataSource(postgres.dataSource());
        shop = new Shop(pool, Map.of(), Item.class, Article.class);
    }

    @AfterAll
    static void stop() {
        shop.close();
        pool.close();
        postgres.close();
    }

    @Test
    void allRequestsThatLoadBeforeTheLockSucceed() throws Exception {
        shop.rival(session -> session.persist(new Item("pen")));
        Object lock = new Object();
        Callable<Object> request = Executors.callable(() -> shop.inView(() -> {
            Item pen = shop.entities.find(Item.class, "pen");
            synchronized (lock) {
                acquireHandle();
                shop.inTransaction(() -> pen.pieces++);
            }
        }));

        ExecutorService callers = Executors.newFixedThreadPool(4);
        try {
            for (Future<Object> call : callers.invokeAll(Collections.nCopies(160, request))) {
                call.get();
            }
        } finally {
            callers.shutdown();
        }

        assertThat(shop.number("select pieces from item")).isEqualTo(170);
    }

    @Test
    void largeObjectIsReloadedInATransactionAndOtherwiseVerified() {
        shop.rival(session -> {
            Article article = new Article();
            article.body = "a";
            session.persist(article);
        });

        shop.inView(() -> {
            shop.inTransaction(this::article);
            Article article = article();
            shop.rival(Article.class, 0, other -> other.views++);
            acquireHandle();
            shop.inTransaction(() -> article().views++);

            shop.rival(Article.class, 0, other -> other.body += "b");
            shop.inTransaction(() -> {
                acquireHandle();
                article().body += "c";
            });

            shop.rival(Article.class, 0, other -> other.body += "d");
            acquireHandle();
            assertThatExceptionOfType(OptimisticLockingFailureException.class)
                    .isThrownBy(() -> shop.inTransaction(() -> article.views++));
        });

        shop.rival(Article.class, 0, article -> {
            assertThat(article.body).isEqualTo("abcd");
            assertThat(article.views).isEqualTo(2);
        });
    }

    private Article article() {
        return shop.entities.find(Article.class, 0);
    }
}
