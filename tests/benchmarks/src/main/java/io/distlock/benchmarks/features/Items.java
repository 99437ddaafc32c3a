package io.distlock.benchmarks.features;

import io.distlock.benchmarks.measure.Measurement;
import io.distlock.devservers.PostgresNode;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A database with a table whose rows count their sales. Thread-safe. */
record Items(String url, JdbcTemplate jdbc) {

    static final int ROWS = 1000;
    static final String SELL = "UPDATE item SET sold = sold + 1 WHERE id = ?";

    static Items createIn(PostgresNode postgres, String database) {
        postgres.createDatabase(database);
        String url = postgres.jdbcUrl(database) + "?user=" + postgres.username();
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(url));
        jdbc.execute("CREATE TABLE item (id INT PRIMARY KEY, sold BIGINT NOT NULL) WITH (fillfactor = 30)");
        jdbc.update("INSERT INTO item SELECT i, 0 FROM generate_series(0, ?) i", ROWS - 1);
        return new Items(url, jdbc);
    }

    /** Returns calls that must each have committed so many sales. */
    Measurement selling(int threads, int salesEach, Calls.Call call) {
        long before = sold();
        return new Calls(threads, call, calls -> Calls.expect(calls * salesEach, sold() - before));
    }

    long sold() {
        return Objects.requireNonNull(jdbc.queryForObject("SELECT sum(sold) FROM item", Long.class));
    }
}
