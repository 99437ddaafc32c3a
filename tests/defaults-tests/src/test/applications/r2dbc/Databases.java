package example;

import java.util.Map;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;

@Configuration
class Databases {

    @Bean
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
        return DataSourceBuilder.create().url(url).username("postgres").build();
    }

    @Bean
    @Primary
    JdbcTransactionManager transactionManager(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    /** Writes to the service's own database instead of calling the stock service. */
    @Bean
    StockClient r2dbcCalls(DatabaseClient database) {
        return (item, authorization) -> database.sql("INSERT INTO entry (item) VALUES (:item)")
                .bind("item", "r2dbc:" + item.id())
                .then()
                .thenReturn(new Receipt(Map.of()))
                .block();
    }
}
