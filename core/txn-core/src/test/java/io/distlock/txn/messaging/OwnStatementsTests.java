package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.conflict.BranchWrites;
import io.distlock.txn.conflict.TableConflicts;
import io.distlock.txn.idempotency.Request;
import io.distlock.txn.idempotency.RequestTable;
import io.distlock.txn.sql.StatementText;
import io.distlock.txn.tcc.LocalTransactions;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The statements that distlock runs in an application's transaction, on a database whose catalog cannot be read. */
class OwnStatementsTests {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final BranchId BRANCH =
            new BranchId(new TransactionId("0".repeat(16), "0".repeat(16), 1), "1", "messages");

    private final BranchWrites writes = new BranchWrites();

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "PostgreSQL", "H2"})
    void callNoRoutineThatMayWrite(String product) throws SQLException {
        Connection connection = fake(Connection.class, product);
        LocalTransactions transactions = fake(LocalTransactions.class, product);
        Request request = Request.of("shop", "order", "key", null, List.of());
        RequestTable requests = new RequestTable(connection);
        TableConflicts conflicts = new TableConflicts(List::of, query -> query.on(connection));

        requests.claim(request, MINUTE, MINUTE, () -> {});
        requests.complete(request, "{}", MINUTE);
        MessageTable messages = new MessageTable("messages", transactions, MINUTE, true);
        messages.insert(
                connection, MessageTable.NAME, BRANCH, List.of(MessageLine.of(RelayFixture.message("1", "a"))), false);

        assertThat(writes.changes()).isPresent();
        assertThat(conflicts.hasWritingRoutine(connection, writes))
                .as("%s", writes.changes())
                .isFalse();

        writes.add(StatementText.of("SELECT reprice()"));
        assertThat(conflicts.hasWritingRoutine(connection, writes)).isTrue();
    }

    /** Records statements, and reports one changed row for each. */
    private <T> T fake(Class<T> type, String product) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "prepareStatement" -> {
                        writes.add(StatementText.of((String) arguments[0]));
                        yield fake(PreparedStatement.class, product);
                    }
                    case "createStatement" -> fake(PreparedStatement.class, product);
                    case "executeUpdate", "getUpdateCount" -> {
                        if (arguments != null) {
                            writes.add(StatementText.of((String) arguments[0]));
                        }
                        yield 1;
                    }
                    case "executeQuery" -> throw new SQLException("Access denied");
                    case "getMetaData" -> fake(DatabaseMetaData.class, product);
                    case "getDatabaseProductName" -> product;
                    case "getDatabaseProductVersion" -> "11.4";
                    case "execute", "isWrapperFor", "getAutoCommit" -> false;
                    default -> null;
                }));
    }
}
