package io.distlock.lock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.wall.WallProvider;
import com.alibaba.druid.wall.spi.MySqlWallProvider;
import com.alibaba.druid.wall.spi.PGWallProvider;
import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.rules.LockSlot;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.tck.lock.LockStoreFixture;
import io.distlock.tck.lock.RecordedHints;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The statements that the store sends, and how they behave next to other sessions. */
@Tag("database")
class WritePathIT extends LockStoreFixture {

    private static final JdbcLockStoreOptions OPTIONS = JdbcLockStoreOptions.defaults()
            .withCommandTimeout(TestTimeout.NEVER)
            .withTokenMargin(TestTimeout.NEVER);

    private static final int OVERTAKEN_MAX = 30;

    private static DatabaseServer server;
    private static LockDatabase database;

    private final RecordedSql sql = new RecordedSql();
    private final Owner owner = owner("p1");

    @BeforeAll
    static void startDatabase() {
        server = DatabaseServer.start();
        database = LockDatabase.on(server);
    }

    @AfterAll
    static void stopDatabase() {
        database.close();
    }

    @BeforeEach
    void emptyTable() {
        database.execute("DELETE FROM distlock_lock");
    }

    /** Druid cannot parse LISTEN. Where it is rejected, waiters poll. */
    @AfterEach
    void everyStatementPassesDruidsWallFilter() {
        WallProvider wall = DatabaseServer.isPostgres() ? new PGWallProvider() : new MySqlWallProvider();
        for (String statement : sql.all().stream()
                .filter(text -> !text.contains("LISTEN"))
                .distinct()
                .toList()) {
            assertThat(wall.check(statement).getViolations())
                    .extracting(violation -> violation.getMessage())
                    .as("%.100s", statement)
                    .isEmpty();
        }
    }

    @Override
    protected LockStore newStore() {
        return new JdbcLockStore(sql.record(database.dataSource()), OPTIONS, TestTimeout.NEVER);
    }

    @Override
    protected Set<String> leftovers() {
        return new HashSet<>(database.query("SELECT lock_id FROM distlock_lock"));
    }

    /** A delayed statement is preceded by a read, so the count is that of an undisturbed round. */
    @Test
    void uncontendedAcquisitionAndReleaseCostOneStatementEach() {
        eventually(() -> sql.verbsOf(() -> {
                            key = LockKey.of("w", UUID.randomUUID());
                            take(owner);
                            release(owner);
                            take(owner);
                            release(owner);
                        })
                        .size()
                == 4);
    }

    @Test
    void batchOfNewAndExistingRowsCostsOneReadAndOneWrite() {
        take("k1", "k2");
        String[] keys = IntStream.range(0, 1000).mapToObj(i -> "k" + i).toArray(String[]::new);

        assertThat(sql.verbsOf(() -> take(keys))).hasSize(2);
        assertThat(sql.verbsOf(() -> take(keys))).hasSize(2);
        assertThat(sql.verbsOf(() -> answer(store.renew(renewals("k1", "k2", "k3")))))
                .hasSize(2);
    }

    @Test
    void concurrentCallsShareTheirStatements() {
        List<CompletionStage<AcquireResult>> calls = new CopyOnWriteArrayList<>();
        sql.beforeNextWrite(() -> IntStream.range(0, 16).forEach(i -> calls.add(store.acquire(command("k" + i)))));

        List<String> verbs = sql.verbsOf(() -> {
            take("first");
            calls.forEach(call -> granted(answer(call)));
        });

        assertThat(verbs).hasSizeBetween(3, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void conflictOnOneKeyWritesNoOtherKeyOfTheCall(boolean rowExists) {
        key = key("a");
        Owner rival = owner("rival");
        openFor("rival");
        if (rowExists) {
            take(rival);
            release(rival);
        }
        sql.beforeNextWrite(() -> take(rival));

        assertThat(answer(store.acquireTogether(List.of(command("a"), command("b")))))
                .singleElement()
                .isInstanceOf(AcquireResult.Busy.class);
        assertThat(leftovers()).containsExactly("distlock/w:a");
    }

    /** A trigger holds the statement between its check for the row and its insert. */
    @Test
    void rowThatAnotherSessionInsertsDuringTheWriteIsNotOverwritten() throws SQLException {
        boolean postgres = DatabaseServer.isPostgres();
        String trigger = "CREATE TRIGGER gate BEFORE INSERT ON distlock_lock FOR EACH ROW ";
        if (postgres) {
            database.execute("CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0"
                    + " AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END'");
        }
        database.execute(trigger
                + (postgres
                        ? "WHEN (NEW.holder = 'test') EXECUTE FUNCTION gate()"
                        : "SET @gate = IF(NEW.holder = 'test', GET_LOCK('gate', 120), 0)"));
        String waiting = postgres
                ? "SELECT COUNT(*) FROM pg_locks WHERE NOT granted"
                : "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User lock'";
        try {
            CompletionStage<List<AcquireResult>> call;
            try (Connection gate = begin(postgres ? "SELECT pg_advisory_xact_lock(1)" : "SELECT GET_LOCK('gate', 0)")) {
                call = store.acquireTogether(List.of(command("a"), command("b")));
                eventually(() -> number(waiting) == 1);
                database.execute(insert("a"));
                gate.rollback();
            }

            busy(answer(call).get(0));
            assertThat(leftovers()).containsExactly("distlock/w:a");
        } finally {
            database.execute("DROP TRIGGER gate" + (postgres ? " ON distlock_lock" : ""));
        }
    }

    @Test
    void cachedRowDoesNotHideAnotherHolder() {
        openFor("rival");
        take(owner);
        release(owner);
        take(owner("rival"));

        busy(tryOnce(owner));
    }

    @Test
    void leaseOfACachedRowBeginsNoEarlierThanTheCall() {
        for (int i = 0; i < 5; i++) {
            AtomicLong before = new AtomicLong();
            List<String> verbs = sql.verbsOf(() -> {
                before.set(number("SELECT " + database.nowMicros()));
                take(owner);
            });

            assertThat(number("SELECT lease_end_micros FROM distlock_lock"))
                    .as("after %s", verbs)
                    .isGreaterThanOrEqualTo(before.get() + LockSlot.micros(LEASE));
            release(owner);
        }
    }

    @Test
    void blockedRowDelaysNoOtherKey() throws SQLException {
        take("a", "b", "c");
        long waited = innoDbWaitMillis();
        try (Connection other = begin("DELETE FROM distlock_lock WHERE lock_id = 'distlock/w:b'")) {
            eventually(() -> answer(store.renew(renewals("a", "b", "c")))
                    .equals(List.of(RenewalResult.RENEWED, RenewalResult.UNKNOWN, RenewalResult.RENEWED)));
            CompletionStage<List<ReleaseOutcome>> released = store.releaseTogether(
                    List.of(new GiveUp(key("a"), owner, Duration.ZERO), new GiveUp(key("b"), owner, Duration.ZERO)));
            key = key("a");
            take(owner("p2"));
            take("new");

            assertThat(server.waitingSessions()).isZero();
            assertThat(innoDbWaitMillis()).isEqualTo(waited);
            other.rollback();
            assertThat(answer(released)).containsOnly(ReleaseOutcome.RELEASED);
        }
    }

    @Test
    void blockedCallForSeveralKeysDelaysNoOtherOwnerAndStaysBeforeItsRelease() throws SQLException {
        long waited = innoDbWaitMillis();
        try (Connection other = begin(insert("b"))) {
            CompletionStage<List<AcquireResult>> blocked = store.acquireTogether(List.of(command("a"), command("b")));
            key = key("a");
            Owner next = owner("p2");
            take(next);
            release(next);
            CompletionStage<ReleaseOutcome> released = store.release(key, owner, Duration.ZERO);
            take("c");
            assertThat(innoDbWaitMillis() - waited)
                    .as("less than one lock timeout")
                    .isLessThan(1000);
            other.rollback();

            boolean wasGranted = answer(blocked).get(0) instanceof AcquireResult.Granted;
            assertThat(answer(released)).isEqualTo(wasGranted ? ReleaseOutcome.RELEASED : ReleaseOutcome.NOT_HELD);
        }
    }

    /** InnoDB locks the gap in which the missing row would be. */
    @Test
    void blockedGapDoesNotStopRenewals() throws SQLException {
        take("a");
        try (Connection other = begin("DELETE FROM distlock_lock WHERE lock_id = 'distlock/w:x'")) {
            CompletionStage<AcquireResult> inGap = store.acquire(command("y"));

            assertThat(answer(store.renew(renewals("a")))).containsExactly(RenewalResult.RENEWED);
            other.rollback();
            granted(answer(inGap));
        }
    }

    @Test
    void blockedTableLeavesNoSessionWaiting() throws SQLException {
        boolean postgres = DatabaseServer.isPostgres();
        String waiting = postgres
                ? "SELECT COUNT(*) FROM pg_locks WHERE NOT granted"
                : "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for table%'";
        try (LockStore impatient =
                        JdbcLockStore.create(database.dataSource(), OPTIONS.withCommandTimeout(Duration.ofSeconds(1)));
                Connection other = begin("LOCK TABLE distlock_lock" + (postgres ? "" : " WRITE"))) {
            assertThatThrownBy(() -> answer(impatient.acquire(command("a"))))
                    .hasStackTraceContaining("LockStoreException");

            eventually(() -> number(waiting) == 0);
            other.rollback();
        }
    }

    @Test
    void sweeperDeletesAllExpiredRowsInOnePassExceptABlockedOne() throws SQLException {
        database.execute("INSERT INTO distlock_lock VALUES "
                + IntStream.range(0, 3000)
                        .mapToObj("('distlock/w:%d', 1, NULL, '', 0, 1, 0, 0, NULL, NULL, 1)"::formatted)
                        .collect(Collectors.joining(", ")));
        take("held");
        DataSource safeUpdates = DatabaseUrl.dataSource(
                server.jdbcUrl() + (DatabaseServer.isPostgres() ? "" : "&sessionVariables=sql_safe_updates=1"));
        try (StepRunner steps = new StepRunner(new Connections(sql.record(safeUpdates), TestTimeout.NEVER), OPTIONS);
                Connection other = begin("DELETE FROM distlock_lock WHERE lock_id = 'distlock/w:1'")) {
            new Sweeper(steps, TestTimeout.NEVER).sweep();

            eventually(() -> leftovers().equals(Set.of("distlock/w:1", "distlock/w:held")));
            other.rollback();
        }
    }

    @Test
    void sweeperThatKeepsFailingIsReportedUntilItSucceeds() {
        sql.rewrite(text -> text.startsWith("DELETE") ? "DELETE FROM distlock_lock WHERE no_such_column = 1" : text);
        try (LockStore sweeping = JdbcLockStore.create(
                sql.record(database.dataSource()), OPTIONS.withTokenMargin(Duration.ofMillis(10)))) {
            granted(answer(sweeping.acquire(new AcquireCommand(key, owner, Duration.ofMillis(10), 1, false, "test"))));
            Callable<Boolean> isReported =
                    () -> answer(sweeping.warnings()).stream().anyMatch(warning -> warning.contains("expired rows"));

            eventually(isReported);
            sql.rewrite(text -> text);
            eventually(() -> !isReported.call() && leftovers().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowReaderAcquiresRenewsAndReleasesWhileOthersKeepChangingTheRow(boolean inH2) {
        RecordedSql slow = inH2 ? new RecordedSql() : sql;
        try (LockDatabase h2 = inH2 ? LockDatabase.h2() : null) {
            DataSource dataSource = (inH2 ? h2 : database).dataSource();
            try (LockStore near = JdbcLockStore.create(dataSource, OPTIONS);
                    LockStore far = JdbcLockStore.create(slow.record(dataSource), OPTIONS)) {
                AtomicInteger overtaken = new AtomicInteger();
                slow.beforeEachWrite(text -> readBriefly(near, overtaken));

                granted(answer(far.acquire(reading(owner))));
                assertThat(answer(far.renew(List.of(new Renewal(key, owner, Duration.ofDays(2))))))
                        .containsExactly(RenewalResult.RENEWED);
                assertThat(answer(near.inspect(key)).orElseThrow().leaseLeft()).isGreaterThan(Duration.ofDays(1));
                busy(answer(near.acquire(new AcquireCommand(key, owner("near"), LEASE, 1, false, "test"))));
                assertThat(answer(far.release(key, owner, Duration.ZERO))).isEqualTo(ReleaseOutcome.RELEASED);

                assertThat(overtaken).hasValueLessThan(OVERTAKEN_MAX);
                assertThat(answer(near.inspect(key))).isEmpty();
            }
        }
    }

    @Test
    void slowWriterJoinsTheQueueWhileReadersKeepChangingTheRow() {
        try (LockStore near = JdbcLockStore.create(database.dataSource(), OPTIONS)) {
            granted(answer(near.acquire(reading(owner("near")))));
            AtomicInteger overtaken = new AtomicInteger();
            sql.beforeEachWrite(text -> readBriefly(near, overtaken));

            busy(ask(owner));

            assertThat(overtaken).hasValueLessThan(OVERTAKEN_MAX);
            assertThat(database.query("SELECT claims FROM distlock_lock"))
                    .singleElement()
                    .asString()
                    .matches("reads:\\S+ writes-next:" + owner.value() + "@\\d+");
        }
    }

    @Test
    void slowReaderIsNotAdmittedAfterAWriter() {
        try (LockStore near = JdbcLockStore.create(database.dataSource(), OPTIONS)) {
            whileOvertakenBy(
                    near,
                    () -> granted(answer(
                            near.acquire(new AcquireCommand(key, owner("near"), TestTimeout.NEVER, 1, false, "w")))));

            busy(answer(store.acquire(reading(owner))));
        }
    }

    @Test
    void slowReaderDoesNotRenewALockThatWasReleasedByForce() {
        long token = granted(answer(store.acquire(reading(owner)))).lastToken();
        try (LockStore near = JdbcLockStore.create(database.dataSource(), OPTIONS)) {
            whileOvertakenBy(near, () -> answer(near.forceRelease(key, token)));

            assertThat(renew(owner)).isEqualTo(RenewalResult.LOST);
        }
    }

    /** The proxy follows the usual rule: a SELECT without FOR UPDATE goes to a replica, which here has no rows yet. */
    @Test
    void readsThatAProxySendsToAReplicaDecideNothing() throws SQLException {
        sql.rewrite(text -> text.startsWith("SELECT") && !text.contains("FOR UPDATE") ? onReplica(text) : text);
        granted(answer(openFor("p1").acquire(reading(owner))));
        assertThat(renew(owner)).isEqualTo(RenewalResult.RENEWED);

        try (Connection other = begin("DELETE FROM distlock_lock")) {
            assertThat(answer(store.inspect(key))).as("a read waits for no row").isPresent();
            assertThat(answer(open().list(Optional.empty(), 10)).locks()).hasSize(1);
            other.rollback();
        }

        assertThat(answer(open().release(key, owner, Duration.ZERO))).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void storeThatCannotReadFromThePrimaryFailsAndSaysWhy() {
        sql.rewrite(WritePathIT::onReplica);

        assertThatThrownBy(() -> release(owner)).hasStackTraceContaining("read-only replica");
    }

    @Test
    void onlyADirectConnectionToPostgresListens() {
        take(owner);
        LockStore waiting = openFor("p2");
        waiting.listen("p2", new RecordedHints());
        busy(ask(owner("p2")));
        if (DatabaseServer.isDefault()) {
            eventually(() -> sql.all().contains("LISTEN \"distlock_p2\""));
        }

        waiting.close(); // waits for the thread that would listen

        assertThat(sql.all().stream().anyMatch(text -> text.startsWith("LISTEN")))
                .isEqualTo(DatabaseServer.isDefault());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRANSACTION_READ_UNCOMMITTED", "TRANSACTION_REPEATABLE_READ", "TRANSACTION_SERIALIZABLE"})
    void poolSettingsNeitherMatterNorChange(String isolation) throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(DatabaseUrl.dataSource(server.jdbcUrl()
                    + (DatabaseServer.isPostgres() ? "" : "&useAffectedRows=true&useServerPrepStmts=true")));
            pool.setMaximumPoolSize(1);
            pool.setAutoCommit(false);
            pool.setTransactionIsolation(isolation);
            List<String> before = settings(pool);
            try (LockStore sharing = JdbcLockStore.create(pool, OPTIONS)) {
                store = sharing;
                take("a", "b");
                take("b", "c");
                take(owner);
                assertThat(release(owner)).isEqualTo(ReleaseOutcome.RELEASED);
                try (Connection other = begin("DELETE FROM distlock_lock WHERE lock_id = 'distlock/w:a'")) {
                    assertThat(answer(store.inspect(key("a")))).isPresent();
                    other.rollback();
                }

                assertThat(settings(pool)).isEqualTo(before);
            }
        }
    }

    @Test
    void releaseWhoseResponseIsLostIsNeverReportedAsNotHeld() {
        take(owner);
        try (TcpProxy proxy = TcpProxy.start(server.host(), server.port());
                HikariDataSource pool =
                        LockDatabase.pool(server.jdbcUrl(proxy).replace("mariadb://", "mariadb:sequential://"));
                LockStore remote = JdbcLockStore.create(sql.record(pool), OPTIONS)) {
            sql.beforeNextWrite(() -> proxy.swallowNextReplyTo(key.id()));

            assertThatThrownBy(() -> answer(remote.release(key, owner, Duration.ZERO)))
                    .hasStackTraceContaining("LockStoreException");
            assertThat(proxy.swallowedReplies()).isOne();
            awaitFree();
        }
    }

    @Test
    void waiterInAnotherProcessIsOfferedTheLock() {
        take(owner);
        openFor("p2").listen("p2", new RecordedHints());
        Owner next = owner("p2");
        busy(ask(next));
        release(owner);

        take(next);
        assertThat(answer(store.list(Optional.empty(), 10)).locks()).hasSize(1);
    }

    @Test
    void readOnlyDatabaseIsReported() throws SQLException {
        assertThat(answer(store.warnings())).noneMatch(warning -> warning.contains("read-only"));
        boolean postgres = DatabaseServer.isPostgres();
        server.createDatabase("replica");
        database.execute(
                postgres
                        ? "ALTER DATABASE replica SET default_transaction_read_only = on"
                        : "SET GLOBAL read_only = ON");
        try (Connection connection =
                DatabaseUrl.dataSource(server.jdbcUrl("replica")).getConnection()) {
            assertThat(ServerWarnings.look(connection)).anyMatch(warning -> warning.contains("read-only"));
        } finally {
            if (!postgres) {
                database.execute("SET GLOBAL read_only = OFF");
            }
        }
    }

    @Test
    void missingTableIsReportedWithTheSchemaSearched() {
        server.createDatabase("sales");
        try (LockStore lost = JdbcLockStore.create(DatabaseUrl.dataSource(server.jdbcUrl("sales")), OPTIONS)) {
            assertThatThrownBy(() -> answer(lost.ping()))
                    .hasStackTraceContaining(
                            DatabaseServer.isPostgres()
                                    ? "schema 'public' of database 'sales'"
                                    : "in database 'sales'");
        }
    }

    private AcquireCommand reading(Owner reader) {
        return new AcquireCommand(key, reader, TestTimeout.NEVER, 1, false, true, "test");
    }

    /** Changes the row. It stops at the limit, so that a store that needs a quiet row fails the test instead of hanging. */
    private void readBriefly(LockStore near, AtomicInteger count) {
        if (count.incrementAndGet() < OVERTAKEN_MAX) {
            Owner reader = owner("near");
            answer(near.acquire(reading(reader)));
            answer(near.release(key, reader, Duration.ZERO));
        }
    }

    /** Defeats the writes of whole rows, and runs the action once, just before a write of one claim. */
    private void whileOvertakenBy(LockStore near, Runnable action) {
        AtomicInteger overtaken = new AtomicInteger();
        sql.beforeEachWrite(text -> {
            if (text.startsWith("UPDATE")) {
                sql.beforeEachWrite(next -> {});
                action.run();
            } else {
                readBriefly(near, overtaken);
            }
        });
    }

    private static String onReplica(String select) {
        return select.replace("pg_is_in_recovery()", "TRUE")
                .replace("@@read_only", "1")
                .replace("distlock_lock WHERE", "distlock_lock WHERE 1 = 0 AND");
    }

    private static List<String> settings(DataSource pool) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        DatabaseServer.isPostgres()
                                ? "SELECT name, setting FROM pg_settings WHERE name LIKE '%timeout'"
                                : "SHOW VARIABLES WHERE Variable_name REGEXP 'timeout|isolation|autocommit'")) {
            List<String> settings = new ArrayList<>();
            while (row.next()) {
                settings.add(row.getString(1) + "=" + row.getString(2));
            }
            return settings;
        }
    }

    private static long innoDbWaitMillis() throws SQLException {
        if (DatabaseServer.isPostgres()) {
            return 0;
        }
        try (Connection connection = database.dataSource().getConnection()) {
            String name = "Innodb_row_lock_time";
            return Long.parseLong(Session.settings(connection, "SHOW GLOBAL STATUS LIKE '" + name + "'")
                    .get(name));
        }
    }

    private static Connection begin(String first) throws SQLException {
        Connection connection = server.dataSource().getConnection();
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute(first);
        }
        return connection;
    }

    private static String insert(String name) {
        return "INSERT INTO distlock_lock VALUES ('distlock/w:%s', 1, 'rival.g1', '', 1, 1, 1, %2$s, NULL, NULL, %2$s)"
                .formatted(name, database.nowMicros() + " + 3600000000");
    }

    private static long number(String query) {
        return Long.parseLong(database.query(query).get(0));
    }

    private static LockKey key(String name) {
        return LockKey.of("w", name);
    }

    private AcquireCommand command(String name) {
        return new AcquireCommand(key(name), owner, TestTimeout.NEVER, 1, false, "test");
    }

    private void take(String... names) {
        answer(store.acquireTogether(Stream.of(names).map(this::command).toList()))
                .forEach(result -> granted(result));
    }

    private List<Renewal> renewals(String... names) {
        return Stream.of(names)
                .map(name -> new Renewal(key(name), owner, TestTimeout.NEVER))
                .toList();
    }
}
