package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_SERIALIZABLE;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.SharedApplication;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class LocalTransactionCheckTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.joined()
            .with(Databases.class)
            .withProperties("distlock.txn.xa.non-xa-data-sources=audit", "distlock.strict=false");

    @Test
    void writeThatIsClosedWithoutACommitRollsBackAsInThePool() {
        app.commit(() -> runAndClose("INSERT INTO note VALUES ('a')"));

        assertThat(app.notes()).isEmpty();

        HikariDataSource manual = app.context().getBean("manual", HikariDataSource.class);
        assertThat(manual.getHikariPoolMXBean().getActiveConnections()).isZero();
    }

    @Test
    void readThatIsClosedWithoutACommitIsNotReported() {
        app.commit(() -> runAndClose("SELECT name FROM note"));

        assertThat(app.reported()).isEmpty();
    }

    @Test
    void isolationLevelIsReportedOnlyAfterAWrite() {
        TransactionTemplate serializable = app.template(PROPAGATION_REQUIRED);
        serializable.setIsolationLevel(ISOLATION_SERIALIZABLE);

        app.commit(() -> serializable.executeWithoutResult(status -> app.insert("a")));
        assertThat(app.reported()).isEmpty();

        app.commit(() -> {
            app.insert("b");
            serializable.executeWithoutResult(status -> app.insert("c"));
        });
        assertThat(app.reported()).containsExactly(JoinedProblem.ISOLATION_IGNORED.tag());
    }

    @Test
    void statementInsideAnExemptTransactionIsReportedOnlyIfItWrites() {
        TransactionTemplate audit =
                new TransactionTemplate(app.context().getBean("auditManager", PlatformTransactionManager.class));

        app.commit(() -> audit.executeWithoutResult(status -> app.notes()));
        assertThat(app.reported()).isEmpty();

        app.commit(() -> audit.executeWithoutResult(status -> app.insert("a")));
        assertThat(app.reported()).containsExactly(JoinedProblem.INSIDE_EXEMPT_TRANSACTION.tag());
    }

    private static void runAndClose(String sql) {
        try (Connection connection =
                        app.context().getBean("manual", DataSource.class).getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static class Databases {

        /** A second pool of the same database, with auto-commit disabled. */
        @Bean
        HikariDataSource manual(ApplicationContext context) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(context.getEnvironment().getRequiredProperty("test.database"));
            pool.setUsername("sa");
            pool.setMinimumIdle(0);
            pool.setAutoCommit(false);
            return pool;
        }

        @Bean
        DataSource audit() {
            return database();
        }

        @Bean
        JdbcTransactionManager auditManager(ApplicationContext context) {
            return new JdbcTransactionManager(context.getBean("audit", DataSource.class));
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
