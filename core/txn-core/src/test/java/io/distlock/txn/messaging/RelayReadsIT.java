package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.ReplicatedDatabase;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.AbsentStandby;
import io.distlock.txn.AbsentStandby.Interruption;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.tcc.LocalTransactions;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The relay publishes only rows that the primary has now, and that a failover to its synchronous standby would keep. */
class RelayReadsIT {

    private static final BranchId BRANCH =
            new BranchId(new TransactionId("00000000000000c0", "00000000000000c1", 1), "1", "messages");

    @Test
    @Tag("failover")
    void deliveredMessageIsNotReadAgainFromALaggingReplica() throws Exception {
        try (ReplicatedDatabase database = ReplicatedDatabase.asynchronous()) {
            DataSource primary = database.writable().dataSource();
            DataSource replica = database.standby().dataSource();
            Set<Long> lanes = store(primary, DatabaseServer.isPostgres() ? "postgresql" : "mysql");
            await().atMost(TestTimeout.LIMIT)
                    .ignoreExceptions()
                    .until(() -> table(replica).lastId().isPresent());
            database.cutReplication();
            try (Connection connection = primary.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("DELETE FROM " + MessageTable.NAME);
            }

            assertThat(new MessageTable("messages", new SplittingProxy(primary, replica), TestTimeout.LIMIT, true)
                            .rows(lanes, 10))
                    .isEmpty();
            assertThatException().isThrownBy(() -> table(replica).rows(lanes, 10));
            assertThatException().isThrownBy(() -> table(replica).roster());
        }
    }

    @Test
    void messageThatTheStandbyLacksIsNotRead() throws Exception {
        try (AbsentStandby primary = new AbsentStandby()) {
            Set<Long> lanes = store(primary.acknowledged(), "postgresql");
            assertThat(table(primary.acknowledged()).replaceRoster(0, "")).isTrue();

            primary.assertNotConfirmed(
                    Interruption.CANCEL, () -> table(primary.waiting()).rows(lanes, 10));

            assertThat(table(primary.acknowledged()).rows(lanes, 10)).hasSize(1);
        }
    }

    private static Set<Long> store(DataSource database, String platform) throws Exception {
        try (Connection connection = database.getConnection()) {
            for (String script : List.of("branch", "message")) {
                SqlScript.of(SqlScript.read(
                                MessageTable.class, "/io/distlock/txn/%s-%s.sql".formatted(script, platform)))
                        .run(connection);
            }
            return table(database)
                    .insert(
                            connection,
                            MessageTable.NAME,
                            BRANCH,
                            List.of(MessageLine.of(RelayFixture.message("1", "a"))),
                            false);
        }
    }

    private static MessageTable table(DataSource database) {
        return new MessageTable("messages", new SplittingProxy(database, database), TestTimeout.LIMIT, true);
    }

    /** Sends auto-committed statements to the replica, and transactions to the primary. */
    private record SplittingProxy(DataSource primary, DataSource replica) implements LocalTransactions {

        @Override
        public <T> T inTransaction(LocalWork<T> work) throws Exception {
            try (Connection writer = primary.getConnection();
                    Connection reader = replica.getConnection()) {
                return work.run((Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                            try {
                                boolean isRead = method.getName().endsWith("Statement") && writer.getAutoCommit();
                                return method.invoke(isRead ? reader : writer, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
            }
        }
    }
}
