package io.distlock.lock.jdbc;

import io.distlock.jdbc.AutoCommittedWrite;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An auto-committing connection on which steps run their statements. Confined to the thread of {@link StepRunner}.
 *
 * @param queryTimeoutSeconds after which the driver cancels a statement; 0 where session settings bound all waits
 */
record Session(Connection connection, int queryTimeoutSeconds) {

    /** Maps a whole result. */
    @FunctionalInterface
    interface Extractor<R> {
        R extract(ResultSet result) throws SQLException;
    }

    /** The result of a query for names and values. */
    static Map<String, String> settings(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            Map<String, String> values = new HashMap<>();
            while (row.next()) {
                values.put(row.getString(1), row.getString(2));
            }
            return values;
        }
    }

    /** Fails with an unknown outcome if the write was cancelled, even if the server reports success. */
    int update(String sql, List<? extends @Nullable Object> parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            return AutoCommittedWrite.execute(statement);
        }
    }

    <R> R query(String sql, List<?> parameters, Extractor<R> extractor) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            try (ResultSet result = statement.executeQuery()) {
                return extractor.extract(result);
            }
        }
    }

    /** The first column of every row. */
    List<String> strings(String sql, List<?> parameters) throws SQLException {
        return query(sql, parameters, result -> {
            List<String> values = new ArrayList<>();
            while (result.next()) {
                values.add(result.getString(1));
            }
            return values;
        });
    }

    private void bind(PreparedStatement statement, List<? extends @Nullable Object> parameters) throws SQLException {
        if (queryTimeoutSeconds > 0) {
            statement.setQueryTimeout(queryTimeoutSeconds);
        }
        for (int i = 0; i < parameters.size(); i++) {
            statement.setObject(i + 1, parameters.get(i));
        }
    }
}
