package io.distlock.devservers;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Tables and their rows, as the statements that make them. */
public final class SqlRecords {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSx");
    private static final DateTimeFormatter LOCAL_TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSS");

    private SqlRecords() {}

    /** The statements of a script, and then an INSERT for each row of the tables. */
    public static StoredRecords of(String script, DataSource database, String... tables) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            List<String> lines = new ArrayList<>(statements(script));
            for (String table : tables) {
                try (ResultSet rows = statement.executeQuery("SELECT * FROM " + table)) {
                    while (rows.next()) {
                        lines.add(insert(table, rows));
                    }
                }
            }
            return StoredRecords.now(lines);
        } catch (SQLException e) {
            throw new DevServerException("Could not read " + String.join(", ", tables), e);
        }
    }

    /** Runs the statements. */
    public static void load(DataSource database, StoredRecords records) {
        run(database, records.lines());
    }

    /** Runs the statements of a script. */
    public static void run(DataSource database, String script) {
        run(database, statements(script));
    }

    private static void run(DataSource database, List<String> statements) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            for (String next : statements) {
                statement.execute(next);
            }
        } catch (SQLException e) {
            throw new DevServerException("Could not make tables and rows", e);
        }
    }

    /** Each in a line of its own, without comments. */
    private static List<String> statements(String script) {
        return Stream.of(script.replaceAll("--.*", "").split(";"))
                .map(statement -> statement.strip().replaceAll("\\s+", " "))
                .filter(statement -> !statement.isEmpty())
                .toList();
    }

    private static String insert(String table, ResultSet row) throws SQLException {
        ResultSetMetaData columns = row.getMetaData();
        List<String> names = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            names.add(columns.getColumnName(i).toLowerCase(Locale.ROOT));
            values.add(value(row, i, columns.getColumnType(i)));
        }
        return "INSERT INTO %s (%s) VALUES (%s)".formatted(table, String.join(", ", names), String.join(", ", values));
    }

    private static String value(ResultSet row, int column, int type) throws SQLException {
        if (row.getObject(column) == null) {
            return "NULL";
        }
        if (row.getMetaData().getColumnTypeName(column).equals("DATETIME")) { // MySQL stores no time zone
            return "'" + LOCAL_TIME.format(row.getObject(column, LocalDateTime.class)) + "'";
        }
        return switch (type) {
            case Types.BOOLEAN, Types.BIT -> Boolean.toString(row.getBoolean(column));
            case Types.SMALLINT, Types.INTEGER, Types.BIGINT -> Long.toString(row.getLong(column));
            case Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE ->
                "'" + TIME.format(row.getTimestamp(column).toInstant().atOffset(ZoneOffset.UTC)) + "'";
            default -> literal(row.getString(column), row.getStatement().getConnection());
        };
    }

    /** Writes a string literal on one line. In MySQL, a backslash starts an escape sequence and {@code ||} means OR. */
    private static String literal(String text, Connection connection) throws SQLException {
        String quoted = "'" + text.replace("'", "''") + "'";
        return connection.getMetaData().getDatabaseProductName().matches("MySQL|MariaDB")
                ? quoted.replace("\\", "\\\\").replace("\n", "\\n").replace("\t", "\\t")
                : quoted.replace("\n", "' || CHR(10) || '").replace("\t", "' || CHR(9) || '");
    }
}
