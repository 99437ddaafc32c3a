package io.distlock.generated;

import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Database;
import io.distlock.generated.Options.Release;
import io.distlock.generated.Options.Setting;
import io.distlock.generated.Options.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;

/** The operations that use JDBC and MyBatis. Confined to one thread at a time. */
final class SqlWork {

    private final BeanFactory beans;
    private final Journal journal;
    private final Databases databases;
    private final JdbcTemplate jdbc;

    SqlWork(BeanFactory beans, Journal journal) {
        this.beans = beans;
        this.journal = journal;
        this.databases = beans.getBean(Databases.class);
        this.jdbc = beans.getBean(JdbcTemplate.class);
    }

    void insert(Client client) {
        update(
                client,
                "INSERT INTO note (name) VALUES (concat('%s', %s))".formatted(journal.label(), Databases.VARIABLE));
    }

    void updateRow(Client client) {
        update(client, appendTo("stock") + " WHERE name = '%s'".formatted(journal.scope));
    }

    /** Changes the row of a JPA entity. */
    void updateAccount(Client client) {
        update(client, appendTo("account"));
    }

    /** Reads only the rows of its own scope, because the branch and independent work are isolated from each other. */
    void select(Client client) {
        String sql =
                "SELECT history FROM stock WHERE name = '%1$s' UNION ALL SELECT name FROM note WHERE name LIKE '%1$s%%'"
                        .formatted(journal.scope);
        List<?> rows = client == Client.MYBATIS
                ? beans.getBean(Beans.Statements.class).query(sql)
                : jdbc(client).queryForList(sql, String.class);
        journal.saw(rows.stream()
                .flatMap(row -> Journal.labelsIn(String.valueOf(row)).stream())
                .toList());
    }

    void failingStatement(Client client) {
        Work.attempt(journal, () -> insertDuplicate(client));
    }

    void secondConnection(Database database, Release release) {
        Beans.withRoute(database, () -> {
            try (Connection connection = beans.getBean(DataSource.class).getConnection()) {
                if (connection.getAutoCommit() != (release == Release.AUTO_COMMIT)) {
                    connection.setAutoCommit(release == Release.AUTO_COMMIT);
                }
                execute(connection, insertOf(journal.label()));
                switch (release) {
                    case COMMIT -> connection.commit();
                    case ROLLBACK -> connection.rollback();
                    case AUTO_COMMIT, NOTHING -> {}
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    void sessionSql(Setting setting, Sql sql) {
        String statement =
                switch (sql) {
                    case INSERT -> insertOf(journal.label());
                    case QUERY -> "SELECT count(*) FROM note";
                    case FAILING -> "INSERT INTO note (id) VALUES (-1), (-1)";
                };
        Work.attempt(
                journal,
                () -> jdbc.execute((Connection connection) -> {
                    withSetting(text -> execute(connection, text), setting, () -> execute(connection, statement));
                    return true;
                }));
    }

    void withVariable(Runnable body) {
        withSetting(jdbc::execute, Setting.VARIABLE, body);
    }

    void insertDuplicate(Client client) {
        update(client, "INSERT INTO stock (name) VALUES ('taken')");
    }

    JdbcTemplate jdbc(Client client) {
        return client == Client.RAW_POOL ? new JdbcTemplate(databases.pool(Database.WEST)) : jdbc;
    }

    static String insertOf(String label) {
        return "INSERT INTO note (name) VALUES ('%s')".formatted(label);
    }

    static void execute(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            RuntimeException translated = new SQLExceptionSubclassTranslator().translate("execute", sql, e);
            throw translated != null ? translated : new IllegalStateException(e);
        }
    }

    private void withSetting(Consumer<String> session, Setting setting, Runnable body) {
        session.accept(databases.set(setting, Beans.ROUTE.get()));
        Work.withReset(body, () -> session.accept(databases.reset(setting, Beans.ROUTE.get())));
    }

    private void update(Client client, String sql) {
        journal.result("updated "
                + (client == Client.MYBATIS
                        ? beans.getBean(Beans.Statements.class).update(sql)
                        : jdbc(client).update(sql)));
    }

    private String appendTo(String table) {
        return "UPDATE %s SET history = concat(history, '%s')".formatted(table, journal.label() + Journal.SEPARATOR);
    }
}
