package io.distlock.txn.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.txn.tcc.LocalTransactions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A relay whose queries of the whole table take long on its virtual clock, as they do behind an old snapshot. Another instance commits. */
@Tag("database")
class SlowSweepsIT extends RelayFixture {

    private static final String FULL_SWEEP = "WHERE lane > -1 ";
    private static final String RECENT_SWEEP = "WHERE id > ";
    private static final String INDEXED_LOAD = "WHERE lane IN ";
    private static final String SEQUENTIAL_LOAD = "WHERE lane + 0 IN ";
    private static final String COUNT = ") counted";

    private final List<String> queries = new ArrayList<>();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final Instance writer = new Instance(true);
    private final Instance reader = new Instance(true, RETRY_INTERVAL, new SlowTable(), background::add);
    private Duration wholeTable = Duration.ofSeconds(1);
    private Duration indexedLoad = Duration.ZERO;
    private Duration sequentialLoad = Duration.ZERO;
    private boolean timesOut;

    @Test
    void newMessagesDoNotWaitForTheNextFullSweep() throws Exception {
        reader.work();
        writer.commitThrough("t", values("k", 3000));

        reader.work();

        assertThat(published).hasSize(3000).doesNotHaveDuplicates();
        assertThat(queriesWith(FULL_SWEEP)).hasSize(1);
    }

    @Test
    void recentMessageDoesNotOvertakeAnOlderOneThatOnlyAFullSweepWouldFind() throws Exception {
        leaveBehind("a1", "b1");
        writer.commit("a2");

        reader.work();
        assertThat(published).containsExactly("a1", "a2");

        finishFullSweep();
        assertThat(published).containsExactly("a1", "a2", "b1");
    }

    @Test
    void deliveryContinuesWhileOneFullSweepRuns() throws Exception {
        beginFullSweep();
        writer.commit("a");

        reader.work();

        assertThat(published).containsExactly("a");
        assertThat(background).hasSize(1);
        assertThat(reader.run.step()).isPositive();
    }

    @Test
    void newInstanceDeliversAlthoughItsFullSweepsTimeOut() throws Exception {
        timesOut = true;
        writer.commit("a");

        reader.work();

        assertThat(published).containsExactly("a");
    }

    @Test
    void failedFullSweepIsRepeated() throws Exception {
        leaveBehind("a");
        timesOut = true;
        finishFullSweep();
        assertThat(published).isEmpty();

        timesOut = false;
        finishFullSweep();

        assertThat(published).containsExactly("a");
    }

    @Test
    void oldBacklogIsDeliveredPageByPage() throws Exception {
        writer.commitThrough("t", values("k", 1200));
        leaveBehind();

        finishFullSweep();

        assertThat(published).hasSize(1200).doesNotHaveDuplicates();
    }

    @Test
    void distantDatabaseIsNoSlowTable() {
        wholeTable = Duration.ofMillis(60);

        writer.work();
        reader.work();

        assertThat(queriesWith(FULL_SWEEP)).isNotEmpty();
        assertThat(queriesWith(RECENT_SWEEP)).isEmpty();
        assertThat(background).isEmpty();
    }

    @Test
    void fastTableNeedsNeitherFurtherQueriesNorAThread() {
        reader.work();
        wholeTable = Duration.ZERO;
        finishFullSweep();
        queries.clear();

        reader.work();

        assertThat(queriesWith(FULL_SWEEP)).isNotEmpty();
        assertThat(queriesWith(RECENT_SWEEP)).isEmpty();
        assertThat(background).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1000, 500, 100, 4", "1000, 500, 900, 1", "1000, 10, 0, 0", "0, 500, 100, 0"})
    void lanesAreLoadedWithoutTheIndexOnlyWhileThatIsFaster(
            int sweepMillis, int indexedMillis, int sequentialMillis, int expected) throws Exception {
        wholeTable = Duration.ofMillis(sweepMillis);
        indexedLoad = Duration.ofMillis(indexedMillis);
        sequentialLoad = Duration.ofMillis(sequentialMillis);
        reader.work();

        for (int i = 0; i < 12; i += 2) {
            writer.commit("a" + i, "a" + (i + 1));
            // Moves the first row behind the second in PostgreSQL's table.
            execute("UPDATE distlock_txn_message SET attempts = 0 WHERE id = "
                    + (writer.tables.messages().lastId().orElseThrow() - 1));
            reader.work();
        }

        assertThat(published).isEqualTo(values("a", 12));
        assertThat(queriesWith(SEQUENTIAL_LOAD)).hasSize(DatabaseServer.isPostgres() ? expected : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void backlogIsLoadedWithTheIndex(boolean hasOneKey) throws Exception {
        indexedLoad = Duration.ofMillis(150);
        if (hasOneKey) {
            writer.commit(values("a", 3000).toArray(String[]::new));
        } else {
            writer.commitThrough("t", values("k", 3000));
        }

        for (int step = 0; step < 1000 && published.size() < 2000; step++) {
            stepWithBackground();
        }

        assertThat(published).hasSizeGreaterThanOrEqualTo(2000);
        assertThat(queriesWith(SEQUENTIAL_LOAD)).isEmpty();
    }

    @Test
    void singleStallDoesNotSuspendFullSweeps() throws Exception {
        writer.commitThrough("t", values("k", 600));
        execute("UPDATE distlock_txn_message SET held = TRUE");
        wholeTable = Duration.ofSeconds(3);
        for (int step = 0; step < 100 && queriesWith(FULL_SWEEP).isEmpty(); step++) {
            stepWithBackground();
        }
        wholeTable = Duration.ZERO;

        workInBackground();

        assertThat(queriesWith(FULL_SWEEP)).hasSizeGreaterThan(1);
    }

    @Test
    void twoBacklogsDoNotSuspendFullSweeps() throws Exception {
        writer.commitThrough("t", values("k", 6000));
        writer.commitThrough("u", values("k", 6000));
        execute("UPDATE distlock_txn_message SET held = TRUE");
        wholeTable = Duration.ofMillis(150);
        for (int step = 0; step < 100 && queriesWith(RECENT_SWEEP).isEmpty(); step++) {
            stepWithBackground();
        }
        stepWithBackground();
        queries.clear();

        reader.nanos += wholeTable.toNanos() * LaneFinder.DUTY_DIVISOR;
        for (int step = 0; step < 4; step++) {
            stepWithBackground();
        }

        assertThat(queriesWith(FULL_SWEEP)).isNotEmpty();
    }

    @Test
    void busyLanesShareASequentialLoad() throws Exception {
        indexedLoad = Duration.ofSeconds(1);
        sequentialLoad = Duration.ofMillis(200);
        reader.work();

        for (int step = 0; step < 40; step++) {
            reader.commit("abcd".charAt(step % 4) + "-" + step);
            var unused = reader.run.step();
            reader.nanos += Duration.ofMillis(10).toNanos();
        }
        reader.work();

        assertThat(published).hasSize(40);
        assertThat(queriesWith(SEQUENTIAL_LOAD)).hasSizeLessThan(8);
    }

    @Test
    void slowCountIsRepeatedLessOftenWhileCleanupKeepsItsPace() {
        monitor(30);

        assertThat(queriesWith(COUNT)).hasSize(5);
        assertThat(queriesWith("'CANCELLED'")).hasSize(2);
    }

    @Test
    void stalledCountDoesNotFreezeTheMeters() {
        wholeTable = Duration.ofMinutes(5);

        monitor(30);

        assertThat(queriesWith(COUNT)).hasSize(2);
    }

    @Test
    void warningNamesTheDatabaseOnlyIfItIsSlow() throws Exception {
        writer.commit("a");
        execute("UPDATE distlock_txn_message SET created_at = '2001-01-01'");

        assertThat(warningsOf(reader)).contains("The database took 1000 ms", "backup");
        assertThat(warningsOf(writer)).contains("Check the broker").doesNotContain("backup");
    }

    private static String warningsOf(Instance instance) {
        PrintStream original = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setErr(new PrintStream(output, true, UTF_8));
        try {
            instance.relay.monitor();
        } finally {
            System.setErr(original);
        }
        return output.toString(UTF_8);
    }

    private void monitor(int times) {
        for (int i = 0; i < times; i++) {
            reader.relay.monitor();
        }
    }

    /** Makes these and all stored messages due only after the relay has seen much higher IDs. */
    private void leaveBehind(String... values) throws Exception {
        writer.commit(values);
        execute("UPDATE distlock_txn_message SET held = TRUE");
        writer.commitThrough("t", values("later", 2100));
        reader.work();
        workInBackground();
        assertThat(published).hasSize(2100);
        published.clear();
        execute("UPDATE distlock_txn_message SET held = FALSE");
    }

    private void beginFullSweep() {
        for (int i = 0; i < 5 && background.isEmpty(); i++) {
            reader.work();
        }
        assertThat(background).hasSize(1);
    }

    private void finishFullSweep() {
        beginFullSweep();
        background.remove().run();
        workInBackground();
    }

    private void workInBackground() {
        for (int step = 0; step < 100; step++) {
            stepWithBackground();
        }
    }

    private void stepWithBackground() {
        var unused = reader.run.step();
        reader.nanos += Duration.ofMillis(25).toNanos();
        if (!background.isEmpty()) {
            background.remove().run();
        }
    }

    private List<String> queriesWith(String part) {
        return queries.stream().filter(query -> query.contains(part)).toList();
    }

    private final class SlowTable implements LocalTransactions {

        @Override
        public <T> T inTransaction(LocalWork<T> work) throws Exception {
            return transactions.inTransaction(connection -> work.run(watched(Connection.class, connection)));
        }

        private <T> T watched(Class<T> type, Object target) {
            return type.cast(Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        if (method.getName().equals("executeQuery")) {
                            beforeQuery((String) arguments[0]);
                        }
                        try {
                            Object result = method.invoke(target, arguments);
                            return method.getName().equals("createStatement")
                                    ? watched(Statement.class, result)
                                    : result;
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }));
        }

        private void beforeQuery(String sql) throws SQLException {
            queries.add(sql);
            reader.nanos += sql.contains(INDEXED_LOAD) ? indexedLoad.toNanos() : 0;
            reader.nanos += sql.contains(SEQUENTIAL_LOAD) ? sequentialLoad.toNanos() : 0;
            if (sql.contains(FULL_SWEEP) || sql.contains(COUNT)) {
                reader.nanos += wholeTable.toNanos();
                if (timesOut) {
                    throw new SQLException("The statement has timed out");
                }
            }
        }
    }
}
