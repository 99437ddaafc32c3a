package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.notes;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/** The connections of a transaction share one database session. Code that needs separate ones is reported or rejected. */
@Tag("slow")
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class SharedSessionTests {

    private static final String INSERT = "INSERT INTO note VALUES ('a')";

    private final DataSource database = database();
    private final ApplicationContextRunner service = JoinedApplication.runner()
            .withBean("dataSource", DataSource.class, () -> database)
            .withUserConfiguration(Manager.class);

    @Test
    void readOfUncommittedRowsOnASecondConnectionIsReported(CapturedOutput output) {
        service.run(context -> commit(context, () -> template(context).executeWithoutResult(status -> {
            insert(context.getBean(DataSource.class), "a");
            assertThat(notes(context.getBean(DataSource.class))).containsExactly("a");
            assertThat(output).doesNotContain(JoinedProblem.SECOND_CONNECTION_READ.tag());

            withConnection(context, second -> execute(second, "SELECT name FROM note"));
        })));

        assertThat(output).contains(JoinedProblem.SECOND_CONNECTION_READ.tag());
    }

    @Test
    void localRollbackThatWouldUndoAnotherConnectionRollsEverythingBack() {
        service.run(context -> assertThatThrownBy(
                        () -> commit(context, () -> template(context).executeWithoutResult(status -> {
                            insert(context.getBean(DataSource.class), "undone");
                            withConnection(context, second -> execute(second, INSERT));
                            status.setRollbackOnly();
                        })))
                .hasStackTraceContaining(JoinedProblem.SHARED_ROLLBACK.tag()));

        assertThat(notes(database)).isEmpty();
    }

    @Test
    void connectionWithUncommittedChangesAtTheEndRollsEverythingBack() {
        service.run(context -> assertThatThrownBy(() -> commit(context, () -> {
                    insert(context.getBean(DataSource.class), "complete");
                    assertThatNoException().isThrownBy(() -> {
                        Connection leftOpen = context.getBean(DataSource.class).getConnection();
                        leftOpen.setAutoCommit(false);
                        execute(leftOpen, INSERT);
                    });
                }))
                .hasStackTraceContaining(JoinedProblem.UNCOMMITTED_CONNECTION.tag()));

        assertThat(notes(database)).isEmpty();
    }

    @Test
    void statementWithAStreamCannotMoveToALaterBranch() {
        service.run(context -> rollBack(
                context,
                () -> withConnection(context, connection -> {
                    try (PreparedStatement query =
                            connection.prepareStatement("SELECT name FROM note WHERE name = ?")) {
                        query.setCharacterStream(1, new StringReader("a"));
                        insert(context.getBean(DataSource.class), "a");

                        assertThatThrownBy(query::executeQuery)
                                .hasMessageContaining(JoinedProblem.STATEMENT_BEFORE_BRANCH.tag());
                    }
                })));
    }

    @Test
    void sessionStateThatIndependentWorkCannotSeeIsReported(CapturedOutput output) {
        service.run(context -> commit(
                context,
                () -> withConnection(context, connection -> {
                    execute(connection, INSERT);
                    execute(connection, "SET @n = 7");
                    execute(connection, "SELECT @n");
                    assertThat(output).doesNotContain(JoinedProblem.SESSION_STATE_SPLIT.tag());

                    TransactionTemplate independent = template(context);
                    independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
                    independent.executeWithoutResult(status -> execute(connection, "SELECT @n"));
                })));

        assertThat(output).contains(JoinedProblem.SESSION_STATE_SPLIT.tag());
    }

    @ParameterizedTest
    @ValueSource(
            ints = {TransactionDefinition.ISOLATION_READ_COMMITTED, TransactionDefinition.ISOLATION_REPEATABLE_READ})
    void readAfterAnIndependentChangeIsReportedIfItUsesASnapshot(int isolation, CapturedOutput output) {
        service.run(context -> {
            DataSource joined = context.getBean(DataSource.class);
            JdbcTemplate jdbc = new JdbcTemplate(joined);
            jdbc.execute("CREATE TABLE audit (id INT)");
            TransactionTemplate outer = template(context);
            outer.setIsolationLevel(isolation);
            TransactionTemplate independent = template(context);
            independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

            commit(
                    context,
                    () -> outer.executeWithoutResult(status -> {
                        insert(joined, "a");
                        jdbc.execute("SELECT id FROM audit");
                        independent.executeWithoutResult(inner -> jdbc.execute("INSERT INTO audit VALUES (1)"));
                        jdbc.execute("SELECT id FROM audit");
                    }));
        });

        assertThat(output.getAll().contains(JoinedProblem.OLD_SNAPSHOT.tag()))
                .isEqualTo(isolation == TransactionDefinition.ISOLATION_REPEATABLE_READ);
    }

    private static TransactionTemplate template(ApplicationContext context) {
        return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    }

    private static void withConnection(ApplicationContext context, ThrowingConsumer<Connection> code) {
        try (Connection connection = context.getBean(DataSource.class).getConnection()) {
            code.accept(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void execute(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static class Manager {

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
