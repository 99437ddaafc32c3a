package io.distlock.txn.starter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.TransactionEngines;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** An application with nothing but the starter and a database. */
@Tag("slow")
class StarterTests {

    @Test
    void decisionsAreInTheDatabaseWithoutAnySetting() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class).run()) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE TABLE book (entry TEXT)");
            Orders orders = context.getBean(Orders.class);

            orders.order("lamp");
            assertThatThrownBy(() -> orders.order("")).isInstanceOf(IllegalArgumentException.class);

            assertThat(jdbc.queryForList("SELECT entry FROM book", String.class))
                    .containsExactly("lamp");
            assertThat(context.getBean(TransactionEngines.class).nameOf("")).isEqualTo("jdbc");
        }
    }

    @Test
    void clientOfZooKeeperIsNotThere() {
        assertThatThrownBy(() -> Class.forName("org.apache.zookeeper.ZooKeeper"))
                .isInstanceOf(ClassNotFoundException.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Book book(JdbcTemplate jdbc) {
            return new Book(jdbc);
        }

        @Bean
        Orders orders(Book book) {
            return new Orders(book);
        }
    }

    static class Orders {

        private final Book book;

        Orders(Book book) {
            this.book = book;
        }

        @DistributedTransaction
        public void order(String entry) {
            book.write(entry);
            if (entry.isEmpty()) {
                throw new IllegalArgumentException("An order has a text");
            }
        }
    }

    static class Book {

        private final JdbcTemplate jdbc;

        Book(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void write(String entry) {
            jdbc.update("INSERT INTO book VALUES (?)", entry);
        }
    }
}
