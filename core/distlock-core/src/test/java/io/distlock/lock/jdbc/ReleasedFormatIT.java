package io.distlock.lock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.MarkResult;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.PublishResult;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.lock.spi.VersionReading;
import io.distlock.lock.spi.VersionStore;
import io.distlock.tck.lock.LockStoreFixture;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The lock table as released versions fill it: the current code continues from those rows and writes the same format. */
@Tag("database")
@ParameterizedClass
@MethodSource("io.distlock.devservers.DatabaseServer#platforms")
class ReleasedFormatIT extends LockStoreFixture {

    private static final int FORMAT = 1;
    private static final int TOKENS = 16;
    private static final String DESCRIPTION = "orders@host-1:4711 worker-ü";

    /** Times, revisions and tokens all derive from the database clock. */
    private static final Pattern MICROS = Pattern.compile("\\b[0-9]{16}\\b");

    private static final LockKey HELD = LockKey.of("stock", "held", "a/b ü");
    private static final LockKey WAITED = LockKey.of("stock", "waited");
    private static final LockKey READ = LockKey.of("stock", "read");
    private static final LockKey KEPT = LockKey.of("stock", "kept");
    private static final LockKey OFFERED = LockKey.of("stock", "offered");
    private static final LockKey EVICTED = LockKey.of("stock", "evicted");
    private static final LockKey STABLE = LockKey.of("stock", "stable");
    private static final LockKey MARKED = LockKey.of("stock", "marked");

    private static final Owner HOLDER = new Owner("holder", "g1");
    private static final Owner OTHER = new Owner("other", "g2");
    private static final Owner WAITER = new Owner("waiter", "g3");
    private static final Owner READER = new Owner("reader", "g4");
    private static final Owner CURRENT = new Owner("current", "g5");

    private static LockDatabase database;

    @Parameter
    String platform;

    private StoredRecords released;

    @BeforeParameterizedClassInvocation
    static void startDatabase(String platform) {
        database = platform.equals("h2") ? LockDatabase.h2() : LockDatabase.server();
    }

    @AfterParameterizedClassInvocation
    static void stopDatabase() {
        database.close();
    }

    @Override
    protected LockStore newStore() {
        return new JdbcLockStore(
                database.dataSource(),
                JdbcLockStoreOptions.defaults().withCommandTimeout(Duration.ofSeconds(20)),
                TestTimeout.NEVER);
    }

    @Override
    protected Set<String> leftovers() {
        return Set.of();
    }

    /** Moves the recorded times into the future, so that nothing expires during a test. */
    @BeforeEach
    void loadReleased() {
        released = StoredRecords.released(FORMAT, "locks-" + platform, this::write);
        long shiftMicros =
                (System.currentTimeMillis() + Duration.ofMinutes(10).toMillis() - released.writtenMillis()) * 1000;
        database.execute("DROP TABLE distlock_lock");
        for (String line : released.lines()) {
            database.execute(
                    MICROS.matcher(line).replaceAll(time -> Long.toString(Long.parseLong(time.group()) + shiftMicros)));
        }
        SqlRecords.run(database.dataSource(), script()); // as an upgraded application does
    }

    @Test
    void currentVersionWritesReleasedFormat() {
        assertThat(write().form()).isEqualTo(released.form());
    }

    @Test
    void locksAreListed() {
        assertThat(answer(store.list(Optional.empty(), 100)).locks())
                .extracting(LockRecord::key)
                .containsExactlyInAnyOrder(HELD, WAITED, READ, KEPT);
        assertThat(inspect(HELD).holder()).isEqualTo(DESCRIPTION);
        assertThat(inspect(HELD).lastToken() - inspect(HELD).firstToken()).isEqualTo(TOKENS - 1);
        assertThat(inspect(READ).holders()).isEqualTo(2);
        assertThat(inspect(READ).waitingProcesses()).isEqualTo(2);
    }

    @Test
    void holderRenewsAndTheNextOneGetsALargerToken() {
        key = HELD;
        long held = inspect(key).lastToken();

        busy(tryOnce(CURRENT));
        assertThat(renew(HOLDER).isLost()).isFalse();
        assertThat(release(HOLDER)).isEqualTo(ReleaseOutcome.RELEASED);

        assertThat(granted(tryOnce(CURRENT)).firstToken()).isGreaterThan(held);
    }

    @Test
    void offeredLockIsReservedForTheWaiter() {
        key = OFFERED;

        assertThat(tryOnce(CURRENT)).isInstanceOf(AcquireResult.Busy.class);
        assertThat(ask(WAITER)).isInstanceOf(AcquireResult.Granted.class);
    }

    @Test
    void writerWaitsForAllReaders() {
        key = READ;

        assertThat(release(HOLDER)).isEqualTo(ReleaseOutcome.RELEASED);
        busy(tryOnce(CURRENT));
        assertThat(release(OTHER)).isEqualTo(ReleaseOutcome.RELEASED);

        eventually(() -> ask(WAITER) instanceof AcquireResult.Granted);
    }

    @Test
    void evictedHolderCannotRenew() {
        key = EVICTED;

        assertThat(renew(HOLDER)).matches(RenewalResult::isLost);
    }

    @Test
    void versionsAdvance() {
        VersionStore versions = store.versions().orElseThrow();
        long version = version(STABLE);

        assertThat(answer(versions.mark(STABLE, version, CURRENT, LEASE))).isInstanceOf(MarkResult.Marked.class);
        assertThat(answer(versions.publish(STABLE, CURRENT))).isEqualTo(PublishResult.PUBLISHED);
        assertThat(version(STABLE)).isGreaterThan(version);
        assertThat(answer(versions.publish(MARKED, CURRENT))).isNotEqualTo(PublishResult.PUBLISHED);
        assertThat(answer(versions.publish(MARKED, HOLDER))).isEqualTo(PublishResult.PUBLISHED);
    }

    private StoredRecords write() {
        database.execute("DELETE FROM distlock_lock");
        store = open();
        writeQueues();
        granted(acquire(HELD, HOLDER, false));
        granted(acquire(KEPT, HOLDER, false));
        answer(store.release(KEPT, HOLDER, LEASE));
        answer(store.forceRelease(
                EVICTED, granted(acquire(EVICTED, HOLDER, false)).lastToken()));
        assertThat(version(STABLE)).isPositive();
        answer(store.versions().orElseThrow().mark(MARKED, version(MARKED), HOLDER, LEASE));
        return SqlRecords.of(script(), database.dataSource(), "distlock_lock");
    }

    private void writeQueues() {
        for (LockKey lock : List.of(WAITED, OFFERED)) {
            granted(acquire(lock, HOLDER, false));
            busy(acquire(lock, WAITER, false));
        }
        answer(store.release(OFFERED, HOLDER, Duration.ZERO));
        granted(acquire(READ, HOLDER, true));
        granted(acquire(READ, OTHER, true));
        busy(acquire(READ, WAITER, false));
        acquire(READ, READER, true);
    }

    private AcquireResult acquire(LockKey lock, Owner owner, boolean shared) {
        return answer(store.acquire(new AcquireCommand(lock, owner, LEASE, TOKENS, true, shared, DESCRIPTION)));
    }

    private LockRecord inspect(LockKey lock) {
        return answer(store.inspect(lock)).orElseThrow();
    }

    private long version(LockKey resource) {
        return ((VersionReading.Stable) answer(store.versions().orElseThrow().read(resource, LEASE))).version();
    }

    private String script() {
        return SqlScript.read(JdbcLockStore.class, "schema-" + platform + ".sql");
    }
}
