package example;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/** Writes with {@code JdbcClient}. A data access library replaces it with a primary bean. */
@Repository
class JdbcBook implements Book {

    private final JdbcClient jdbc;

    JdbcBook(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @Override
    public String write(String id) {
        jdbc.sql("INSERT INTO entry (item) VALUES (?)").param(id).update();
        return "JdbcClient";
    }
}
