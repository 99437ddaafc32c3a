package io.distlock.lock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.tck.lock.LockStoreFixture;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A database whose clock is set while locks are held: leases follow it, and tokens grow all the same. */
class ClockJumpIT extends LockStoreFixture {

    private static LockDatabase database;

    /** Sessions find this clock before that of the server. */
    @BeforeAll
    static void startDatabaseWithAClockThatCanBeSet() {
        PostgresServer server = PostgresServer.start();
        try (LockDatabase plain = LockDatabase.open(server.jdbcUrl(), () -> {})) {
            plain.execute("CREATE SCHEMA clock");
            plain.execute("CREATE TABLE clock.jump (ahead INTERVAL)");
            plain.execute("INSERT INTO clock.jump VALUES ('0')");
            plain.execute("CREATE FUNCTION clock.clock_timestamp() RETURNS timestamptz LANGUAGE sql VOLATILE"
                    + " AS 'SELECT pg_catalog.clock_timestamp() + ahead FROM clock.jump'");
        }
        database = LockDatabase.open(server.jdbcUrl() + "?currentSchema=clock,pg_catalog,public", server::close);
    }

    @AfterAll
    static void stopDatabase() {
        database.close();
    }

    @BeforeEach
    void setClockRight() {
        setClock("0");
    }

    @Override
    protected LockStore newStore() {
        return JdbcLockStore.create(
                database.dataSource(), JdbcLockStoreOptions.defaults().withCommandTimeout(TestTimeout.LIMIT));
    }

    @Override
    protected Set<String> leftovers() {
        return new HashSet<>(database.query("SELECT lock_id FROM distlock_lock"));
    }

    @Test
    void jumpForwardEndsLeasesEarlyAndTheFormerHolderIsTold() {
        Owner former = owner("p1");
        Granted first = take(former);

        setClock("1 hour");
        Owner next = owner("p2");
        Granted second = granted(tryOnce(next));

        assertThat(second.firstToken()).isGreaterThan(first.lastToken());
        assertThat(renew(former).isLost()).isTrue();
        assertThat(release(former)).isEqualTo(ReleaseOutcome.NOT_HELD);
        assertThat(renew(next).isLost()).isFalse();
    }

    @Test
    void tokensGrowWhenTheClockIsSetRightAgain() {
        setClock("1 hour");
        Owner former = owner("p1");
        Granted first = take(former);
        release(former);

        setClock("0");

        assertThat(take(owner("p2")).firstToken()).isGreaterThan(first.lastToken());
    }

    @Test
    void jumpBackProlongsLeasesAndTokensGrow() {
        Owner former = owner("p1");
        Granted first = take(former);

        setClock("-50 seconds");

        busy(tryOnce(owner("p2")));
        assertThat(answer(store.inspect(key)).orElseThrow().leaseLeft()).isGreaterThan(LEASE);
        release(former);
        assertThat(take(owner("p3")).firstToken()).isGreaterThan(first.lastToken());
    }

    private static void setClock(String ahead) {
        database.execute("UPDATE clock.jump SET ahead = '" + ahead + "'");
    }
}
