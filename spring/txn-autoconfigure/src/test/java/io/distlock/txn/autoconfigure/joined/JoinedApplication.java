package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;

/** A service with joined connections on H2, whose tests declare the data sources and transaction managers. */
final class JoinedApplication {

    private JoinedApplication() {}

    static ApplicationContextRunner runner() {
        Class<?>[] configurations = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith("io.distlock.txn.") || name.startsWith("io.distlock.spring."))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(configurations))
                .withPropertyValues(
                        "spring.application.name=order",
                        "distlock.txn.services=order, stock",
                        "distlock.txn.http.enabled=false",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true");
    }

    /** A new database with a table of notes, in its default schema and in {@code TENANT}. */
    static DataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()));
        new JdbcTemplate(database)
                .execute("CREATE TABLE note (name VARCHAR(20)); CREATE SCHEMA tenant;"
                        + " CREATE TABLE tenant.note (name VARCHAR(20))");
        return database;
    }

    static void insert(DataSource database, String name) {
        new JdbcTemplate(database).update("INSERT INTO note VALUES (?)", name);
    }

    static List<String> notes(DataSource database) {
        return new JdbcTemplate(database).queryForList("SELECT name FROM note ORDER BY name", String.class);
    }

    static void commit(ApplicationContext context, Runnable work) throws Exception {
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), () -> {
                    work.run();
                    return true;
                });
    }

    /** Fails unless the work itself succeeds. */
    static void rollBack(ApplicationContext context, Runnable work) {
        assertThatThrownBy(() -> commit(context, () -> {
                    work.run();
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
    }
}
