package io.distlock.txn.xa.joined;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The PostgreSQL settings that a local transaction changes for its own duration, such as the tenant of a row security policy. Its commit
 * does not end the branch's transaction, so they must be restored explicitly. Confined to one thread.
 */
final class LocalSettings {

    private record Setting(String name, @Nullable String value) {}

    /** The last change comes first. */
    private final Deque<Setting> originals = new ArrayDeque<>();

    /** Reads the current values, before a statement changes them. */
    void remember(Connection connection, List<String> names) throws SQLException {
        for (String name : names) {
            if (originals.stream().noneMatch(original -> original.name().equals(name))) {
                String value = read(connection, name);
                if (value != null || name.contains(".")) { // only a custom setting can be new
                    originals.push(new Setting(name, value));
                }
            }
        }
    }

    void restore(Connection connection) throws SQLException {
        for (Setting original : originals) {
            try (PreparedStatement statement = connection.prepareStatement("SELECT set_config(?, ?, true)")) {
                statement.setString(1, original.name());
                statement.setString(2, original.value());
                statement.execute();
            }
        }
    }

    private static @Nullable String read(Connection connection, String name) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT current_setting(?, true)")) {
            statement.setString(1, name);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                return row.getString(1);
            }
        }
    }
}
