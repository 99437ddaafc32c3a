package io.distlock.devservers;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;

/** Single statements for the servers themselves. Stateless. */
final class Sql {

    private Sql() {}

    static void execute(DataSource database, String sql) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw failed(sql, e);
        }
    }

    static long number(DataSource database, String sql) {
        try (Connection connection = database.getConnection()) {
            return number(connection, sql);
        } catch (SQLException e) {
            throw failed(sql, e);
        }
    }

    static long number(Connection connection, String sql) {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getLong(1);
        } catch (SQLException e) {
            throw failed(sql, e);
        }
    }

    static long rows(DataSource database, String sql) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            long rows = 0;
            while (row.next()) {
                rows++;
            }
            return rows;
        } catch (SQLException e) {
            throw failed(sql, e);
        }
    }

    /** Returns the first row by column name. */
    static Map<String, String> row(DataSource database, String sql) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            Map<String, String> values = new HashMap<>();
            for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                values.put(row.getMetaData().getColumnLabel(column), String.valueOf(row.getString(column)));
            }
            return values;
        } catch (SQLException e) {
            throw failed(sql, e);
        }
    }

    private static DevServerException failed(String sql, SQLException cause) {
        return new DevServerException("Failed: " + sql, cause);
    }
}
