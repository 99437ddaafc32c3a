package io.distlock.txn.messaging;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import io.distlock.txn.tcc.LocalTransactions;
import io.distlock.txn.tcc.OutboxTable;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Relays on a real database and a fake broker. Tests run their steps on a virtual clock, and age the rows. */
abstract class RelayFixture {

    static final Duration RETRY_INTERVAL = Duration.ofHours(1);

    private static DatabaseServer server;
    static HikariDataSource pool;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    final JdbcLocalTransactions transactions = new JdbcLocalTransactions(pool);
    final RandomGenerator random = new SecureRandom();
    final List<String> published = new ArrayList<>();

    /** Both contain values of messages. */
    final Set<String> rejected = new HashSet<>();

    final Map<String, CompletableFuture<Void>> unanswered = new HashMap<>();
    boolean answers = true;

    /** The values of messages whose first attempt throws an error. */
    final Set<String> fatal = new HashSet<>();

    String silentTemplate = "";

    @BeforeAll
    static void start() throws Exception {
        server = DatabaseServer.start();
        pool = new HikariDataSource();
        pool.setDataSource(server.dataSource());
        pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        try (Connection connection = pool.getConnection()) {
            for (String script : List.of("branch", "message")) {
                SqlScript.of(SqlScript.read(
                                OutboxTable.class, "/io/distlock/txn/%s-%s.sql".formatted(script, server.platform())))
                        .run(connection);
            }
        }
    }

    @AfterAll
    static void stop() {
        pool.close();
        server.close();
    }

    @AfterEach
    void clear() {
        timer.shutdownNow();
        threads.shutdownNow();
        Stream.of("branch", "message", "relay").forEach(table -> execute("DELETE FROM distlock_txn_" + table));
    }

    static BranchId branchOf(Transaction transaction) {
        return new BranchId(transaction.id(), "1", "messages");
    }

    static List<String> values(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /** The first letter of the value is the key. */
    static StoredMessage message(String id, String value) {
        return new StoredMessage(id, "test", "t", "orders", Map.of("key", value.substring(0, 1), "value", value));
    }

    /** Commits a row of format 1, as a plain transaction of an earlier release does. */
    static void commitInFormatOne(int sequence, String... values) {
        String lines = Stream.of(values)
                .map(value -> MessageLines.write(message(value, value)))
                .collect(Collectors.joining());
        execute(
                """
                INSERT INTO distlock_txn_branch (transaction_id, branch, participant, state, arguments, created_at, updated_at)
                VALUES ('%s', '1', 'messages', 'SENDING', '{"version":1,"lane":"test/0badcafe/2","attempts":0,"lastError":""}
                %s', '2001-01-01 00:00:0%d', '2001-01-01')"""
                        .formatted(new TransactionId("0".repeat(16), "0".repeat(16), 9 - sequence), lines, sequence));
    }

    static void ageRows() {
        execute("UPDATE distlock_txn_branch SET updated_at = '2001-01-01'");
        execute("UPDATE distlock_txn_message SET retry_at = '2001-01-01'");
    }

    static void execute(String sql) {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static long count(String rows) {
        try (Connection connection = pool.getConnection()) {
            return number(connection, "SELECT count(*) FROM " + rows);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static long number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Lets a message follow another one unless that was rejected, as Kafka does. */
    private final class Broker implements MessageSender {

        private final Set<String> missingTemplates;
        private final List<CompletableFuture<Void>> silent = new ArrayList<>();

        Broker(Set<String> missingTemplates) {
            this.missingTemplates = missingTemplates;
        }

        @Override
        public void send(StoredMessage message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isRejection(Throwable failure) {
            return "rejected".equals(failure.getMessage());
        }

        @Override
        public void abort() {
            silent.forEach(result -> result.cancel(false));
        }

        @Override
        public Optional<Publication> start(StoredMessage message) {
            if (missingTemplates.contains(message.template())) {
                throw new IllegalStateException("No template " + message.template());
            }
            if (message.template().equals(silentTemplate)) {
                CompletableFuture<Void> never = new CompletableFuture<>();
                silent.add(never);
                return Optional.of(() -> never);
            }
            String value = message.fields().get("value");
            if (fatal.remove(value)) {
                throw new InternalError("No thread can be started");
            }
            if (rejected.contains(value)) {
                return Optional.of(() -> CompletableFuture.failedFuture(new IllegalStateException("rejected")));
            }
            published.add(value);
            CompletableFuture<Void> result = new CompletableFuture<>();
            if (answers) {
                result.complete(null);
            } else {
                unanswered.put(value, result);
            }
            return Optional.of(new Publication() {
                @Override
                public CompletionStage<Void> result() {
                    return result;
                }

                @Override
                public Optional<Publication> follow(StoredMessage next) {
                    return start(next);
                }
            });
        }
    }

    final class Instance {

        final Set<String> missingTemplates = new HashSet<>();
        final MessageTables tables;
        final MessageRelay relay;
        final MessageRelay.Run run;
        final MessageParticipant participant;
        private final TransactionEngine engine;
        long nanos;

        Instance(boolean ordered) {
            this(ordered, RETRY_INTERVAL);
        }

        Instance(boolean ordered, Duration retryInterval) {
            this(ordered, retryInterval, transactions, Runnable::run);
        }

        Instance(boolean ordered, Duration retryInterval, LocalTransactions statements, Executor background) {
            tables = new MessageTables(
                    new OutboxTable("messages", transactions, TestTimeout.LIMIT),
                    new MessageTable("messages", statements, TestTimeout.LIMIT, ordered));
            relay = new MessageRelay(
                    "shop@host-1:7", tables, new Broker(missingTemplates), retryInterval, () -> nanos, random);
            run = relay.start(background, background);
            participant = new MessageParticipant(tables, relay);
            engine = new TransactionEngine(EngineSetup.of(
                    new MemoryDecisionLog(new MemoryDecisions(new SplittableRandom()), "test", InstantSource.system()),
                    new ParticipantCalls(List.of(participant), threads, timer, TestTimeout.LIMIT),
                    new EngineRuntime(timer, System::nanoTime, InstantSource.system(), new SecureRandom()),
                    EngineOptions.of("test").withCompletionPatience(TestTimeout.LIMIT)));
        }

        Transaction begin(String... values) {
            Transaction transaction =
                    engine.begin(TransactionOptions.of("order").withTimeout(TestTimeout.NEVER));
            for (String value : values) {
                participant.branchOf(transaction).add(id -> message(id, value));
            }
            return transaction;
        }

        void commit(String... values) throws Exception {
            transactions.inTransaction(connection -> write(connection, values)).committed();
        }

        /** Commits a message of the template for each value, with the value as its key. */
        void commitThrough(String template, List<String> values) throws Exception {
            transactions
                    .inTransaction(connection -> {
                        LocalMessages local = participant.local(UnaryOperator.identity(), random);
                        for (String value : values) {
                            local.add(id -> new StoredMessage(
                                    id, "test", template, "orders", Map.of("key", value, "value", value)));
                        }
                        local.write(connection);
                        return local;
                    })
                    .committed();
        }

        LocalMessages write(Connection connection, String... values) throws SQLException {
            LocalMessages local = participant.local(UnaryOperator.identity(), random);
            for (String value : values) {
                local.add(id -> message(id, value));
            }
            local.write(connection);
            return local;
        }

        /** Runs the relay for three virtual seconds. */
        void work() {
            for (int step = 0; step < 120; step++) {
                var unused = run.step();
                nanos += Duration.ofMillis(25).toNanos();
            }
        }
    }
}
