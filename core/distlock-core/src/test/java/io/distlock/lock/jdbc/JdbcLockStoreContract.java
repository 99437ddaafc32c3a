package io.distlock.lock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.tck.lock.FairContract;
import io.distlock.tck.lock.HintsContract;
import io.distlock.tck.lock.ListingContract;
import io.distlock.tck.lock.LockStoreFixture;
import io.distlock.tck.lock.ReadLeaseContract;
import io.distlock.tck.lock.SeveralKeysContract;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** The contract in one database, and what only this store promises. */
abstract class JdbcLockStoreContract extends LockStoreFixture
        implements FairContract, HintsContract, ListingContract, ReadLeaseContract, SeveralKeysContract {

    static final JdbcLockStoreOptions OPTIONS = JdbcLockStoreOptions.defaults()
            .withTokenMargin(TOKEN_MARGIN)
            .withCommandTimeout(Duration.ofSeconds(20)); // long enough for a machine with other work

    private static LockDatabase database;

    static void use(LockDatabase started) {
        database = started;
    }

    @AfterAll
    static void stopDatabase() {
        database.close();
    }

    @BeforeEach
    void emptyTable() {
        database.execute("DELETE FROM distlock_lock");
    }

    @Override
    protected LockStore newStore() {
        return new JdbcLockStore(database.dataSource(), OPTIONS, TestTimeout.NEVER);
    }

    @Override
    protected LockStore newStoreWithShortOffers() {
        return JdbcLockStore.create(database.dataSource(), OPTIONS);
    }

    @Override
    protected Set<String> leftovers() {
        return new HashSet<>(database.query("SELECT lock_id FROM distlock_lock"));
    }

    @Test
    void idsDifferInCase() {
        key = LockKey.of("contract", "a");
        take(owner("p1"));

        key = LockKey.of("contract", "A");
        granted(tryOnce(owner("p2")));
    }

    @Test
    void storesOfOtherPrefixesHaveOtherLocks() {
        take(owner("p1"));
        LockStore other = JdbcLockStore.create(database.dataSource(), OPTIONS.withKeyPrefix("distlock/x"));
        try (other) {
            store = other;

            granted(tryOnce(owner("p2")));
            assertThat(answer(other.list(Optional.empty(), 10)).locks()).hasSize(1);
        }
    }

    @Test
    void missingTableIsNamedWithWhatCreatesIt() {
        database.execute("ALTER TABLE distlock_lock RENAME TO away");
        try (LockStore strict =
                JdbcLockStore.create(database.dataSource(), OPTIONS.withTableCreation(TableCreation.NEVER))) {
            Throwable failure = catchThrowable(() -> answer(strict.ping()));

            assertThat(failure.getCause().getCause())
                    .isInstanceOf(LockStoreException.class)
                    .hasMessageContainingAll("distlock_lock", "distlock.initialize-schema", ".sql");
        } finally {
            database.execute("ALTER TABLE away RENAME TO distlock_lock");
        }
    }

    @Test
    void serverIsAskedWhetherItKeepsCommits() {
        if (database.platform().equals("h2")) {
            assertThat(answer(store.warnings())).isEmpty(); // H2 has no such settings
            return;
        }
        // The PostgreSQL test server runs without fsync. MySQL and MariaDB are durable, so their response is replaced.
        RecordedSql sql = new RecordedSql();
        sql.rewrite(text -> text.contains("innodb_flush_log_at_trx_commit")
                ? "SELECT 'innodb_flush_log_at_trx_commit', '2'"
                : text);

        try (LockStore forgetful = JdbcLockStore.create(sql.record(database.dataSource()), OPTIONS)) {
            assertThat(answer(forgetful.warnings()))
                    .singleElement()
                    .asString()
                    .contains("may forget locks")
                    .containsAnyOf("fsync is off", "innodb_flush_log_at_trx_commit is 2");
        }
        assertThat(answer(store.warnings())).allMatch(warning -> warning.contains("may forget locks"));
    }

    @RepeatedTest(100) // what PostgreSQL and H2 do there shows rarely
    void storesThatFindNoTableAtOnceCreateIt() {
        database.execute("DROP TABLE distlock_lock");

        List<LockStore> stores = IntStream.range(0, 5)
                .<LockStore>mapToObj(i ->
                        JdbcLockStore.create(database.dataSource(), OPTIONS.withTableCreation(TableCreation.ALWAYS)))
                .toList();
        List<CompletionStage<AcquireResult>> attempts = stores.stream()
                .map(one -> one.acquire(new AcquireCommand(key, owner("p"), LEASE, 1, false, "test")))
                .toList();

        assertThat(attempts.stream().map(LockStoreFixture::answer))
                .filteredOn(AcquireResult.Granted.class::isInstance)
                .hasSize(1);
        stores.forEach(LockStore::close);
    }

    @Test
    void rowOfSomebodyElseFailsNoOtherLock() {
        Owner owner = owner("p1");
        take(owner);
        database.execute("UPDATE distlock_lock SET claims = 'nonsense'");

        Throwable failure = catchThrowable(() -> release(owner));

        assertThat(failure).hasRootCauseInstanceOf(IllegalArgumentException.class);
        assertThat(failure.getCause()).hasCauseInstanceOf(LockStoreException.class);
        assertThat(failure.getCause().getCause()).hasMessageContaining("was not written by distlock");
        key = LockKey.of("contract", "other", key.encodedKey());
        take(owner("p2"));
    }

    @Test
    void rowsOfSomebodyElseAreNotListed() {
        take(owner("p1"));
        String copy =
                "INSERT INTO distlock_lock SELECT %s, revision, %s, holder, first_token, last_token, since_micros,"
                        + " lease_end_micros, claims, evicted, keep_until_micros FROM distlock_lock WHERE lock_id = 'distlock/"
                        + key.id() + "'";
        database.execute(copy.formatted("'distlock/No Lock'", "owner"));
        database.execute(copy.formatted("'distlock/broken:owner'", "'nobody'"));

        assertThat(answer(store.list(Optional.empty(), 10)).locks())
                .extracting(LockRecord::key)
                .containsExactly(key);
    }
}
