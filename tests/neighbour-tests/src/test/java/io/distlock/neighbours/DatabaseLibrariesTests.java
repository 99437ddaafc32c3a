package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.txn.TransactionCoordinator;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Mapper;
import org.jooq.DSLContext;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.spring.starter.RedissonAutoConfigurationV4;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.repository.CrudRepository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** Locks, decisions and the work itself in one database, which the application uses by other means than {@link JdbcTemplate}. */
@SpringBootTest(
        properties = {
            "distlock.store=jdbc",
            "distlock.wait-time=1m",
            "spring.r2dbc.url=r2dbc:h2:mem:///book?options=DB_CLOSE_DELAY=-1",
            "spring.r2dbc.username=sa"
        })
@Tag("slow")
class DatabaseLibrariesTests {

    @Autowired
    private JdbcTemplate jdbc;

    @Autowired
    private Orders orders;

    @Autowired
    private Mail mail;

    @BeforeEach
    void emptyBook() {
        jdbc.execute("DROP TABLE IF EXISTS entry");
        jdbc.execute("CREATE TABLE entry (id INT AUTO_INCREMENT PRIMARY KEY, text VARCHAR(100))");
    }

    @Test
    void jooqWritesABranch(@Autowired JooqBook book) {
        assertIsWrittenWithTheLetterOrNotAtAll(book::write);
    }

    @Test
    void mapperOfMyBatisWritesABranch(@Autowired MyBatisBook book) {
        assertIsWrittenWithTheLetterOrNotAtAll(book::write);
    }

    @Test
    void repositoryOfSpringDataJdbcWritesABranch(@Autowired Entries entries) {
        assertIsWrittenWithTheLetterOrNotAtAll(text -> entries.save(new Entry(null, text)));
    }

    private void assertIsWrittenWithTheLetterOrNotAtAll(Consumer<String> book) {
        long sent = mail.sent();

        orders.order(book, "lamp");
        assertThatIllegalArgumentException().isThrownBy(() -> orders.order(book, ""));

        assertThat(jdbc.queryForList("SELECT text FROM entry", String.class)).containsExactly("lamp");
        assertThat(mail.sent()).isEqualTo(sent + 1);
    }

    @Test
    void r2dbcWorksUnderALockAndIsNoBranch(@Autowired ReactiveBook book, @Autowired LockManager locks) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.order(text -> book.write(text).block(), ""));

        assertThat(jdbc.queryForObject("SELECT COUNT(*) FROM entry", Long.class))
                .isEqualTo(1);
        assertThat(book.whileLocked(() -> isFree(locks, "reactive-book")).block())
                .isFalse();
        assertThat(isFree(locks, "reactive-book")).isTrue();
    }

    /** For another thread: the one that works under a lock may enter it again. */
    private static boolean isFree(LockManager locks, String name) {
        LockRequest request = LockRequest.of(name).withWaitTime(Duration.ZERO);
        return CompletableFuture.supplyAsync(() -> {
                    Optional<LockHandle> taken = locks.tryAcquire(request);
                    taken.ifPresent(LockHandle::close);
                    return taken.isPresent();
                })
                .join();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(exclude = {RedissonAutoConfigurationV4.class, HibernateJpaAutoConfiguration.class})
    @EnableJdbcRepositories(considerNestedRepositories = true)
    static class Application {

        /** Beside R2DBC Spring Boot makes none. */
        @Bean
        DataSource dataSource() {
            return DataSourceBuilder.create()
                    .url("jdbc:h2:mem:book;DB_CLOSE_DELAY=-1")
                    .username("sa")
                    .build();
        }

        /** Beside that of R2DBC Spring Boot makes none. */
        @Bean
        @Primary
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        Mail mail() {
            return new Mail();
        }

        @Bean
        Orders orders(TransactionCoordinator transactions) {
            return new Orders(transactions);
        }

        @Bean
        JooqBook jooqBook(DSLContext jooq) {
            return new JooqBook(jooq);
        }

        @Bean
        ReactiveBook reactiveBook(DatabaseClient database) {
            return new ReactiveBook(database);
        }
    }

    static class JooqBook {

        private final DSLContext jooq;

        JooqBook(DSLContext jooq) {
            this.jooq = jooq;
        }

        @Transactional
        public void write(String text) {
            jooq.insertInto(DSL.table("entry"), DSL.field("text")).values(text).execute();
        }
    }

    @Mapper
    interface MyBatisBook {

        @Insert("INSERT INTO entry (text) VALUES (#{text})")
        @Transactional
        void write(String text);
    }

    @Table("ENTRY") // tells the module of Spring Data, beside that of Redis
    record Entry(@Id Integer id, String text) {}

    interface Entries extends CrudRepository<Entry, Integer> {}

    static class ReactiveBook {

        private final DatabaseClient database;

        ReactiveBook(DatabaseClient database) {
            this.database = database;
        }

        public Mono<Long> write(String text) {
            return database.sql("INSERT INTO entry (text) VALUES (:text)")
                    .bind("text", text)
                    .fetch()
                    .rowsUpdated();
        }

        @DistributedLock(name = "reactive-book")
        public Mono<Boolean> whileLocked(Supplier<Boolean> look) {
            return write("under a lock").map(rows -> look.get());
        }
    }
}
