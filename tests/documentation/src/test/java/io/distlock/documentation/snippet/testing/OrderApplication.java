package io.distlock.documentation.snippet.testing;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

@SpringBootApplication(proxyBeanMethods = false)
class OrderApplication {

    /** A {@code schema.sql} would also run in the other tests of this module. */
    @Bean
    InitializingBean ordersTable(JdbcTemplate jdbc) {
        return () -> jdbc.execute(
                """
                CREATE TABLE orders (
                  id BIGINT PRIMARY KEY, customer VARCHAR(50), item VARCHAR(50), quantity INT, amount INT)
                """);
    }
}
