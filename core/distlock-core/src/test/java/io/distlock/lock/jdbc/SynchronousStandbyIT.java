package io.distlock.lock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.tck.lock.LockStoreFixture;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A primary whose synchronous standby is absent, and may have been promoted, must not confirm any write. */
class SynchronousStandbyIT extends LockStoreFixture {

    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final String WAITING = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private static PostgresServer server;

    /** Its sessions do not wait for the standby, so their writes stand for those from before the failure. */
    private static LockDatabase database;

    private final Owner owner = owner("p1");

    @BeforeAll
    static void startDatabase() {
        server = PostgresServer.start(Map.of("synchronous_standby_names", "absent"));
        database = LockDatabase.open(url("synchronous_commit=local"), server::close);
    }

    @AfterAll
    static void stopDatabase() {
        database.close();
    }

    @Override
    protected LockStore newStore() {
        return JdbcLockStore.create(
                database.dataSource(), JdbcLockStoreOptions.defaults().withCommandTimeout(TestTimeout.NEVER));
    }

    @Override
    protected Set<String> leftovers() {
        return new HashSet<>(database.query("SELECT lock_id FROM distlock_lock"));
    }

    /** The setting suppresses the server's warning, so that only the timeout reveals the cancellation. */
    @Test
    void grantThatTimesOutIsUnknownAndLeavesNoSessionWaiting() {
        try (LockStore isolated = isolated("client_min_messages=error", SHORT)) {
            assertUnknown(isolated.acquire(command()));

            eventually(() -> database.query("SELECT pid" + WAITING).isEmpty());
        }
    }

    @Test
    void renewalThatTimesOutIsNotConfirmed() {
        take(owner);
        try (LockStore isolated = isolated("client_min_messages=notice", SHORT)) {
            CompletionStage<List<RenewalResult>> renewal = isolated.renew(List.of(new Renewal(key, owner, LEASE)));

            assertThat(answer(renewal.exceptionally(failure -> List.of(RenewalResult.UNKNOWN))))
                    .containsExactly(RenewalResult.UNKNOWN);
        }
    }

    @Test
    void grantThatAnAdministratorCancelsIsUnknown() {
        try (LockStore isolated = isolated("client_min_messages=notice", TestTimeout.NEVER)) {
            CompletionStage<AcquireResult> grant = isolated.acquire(command());

            eventually(() -> {
                database.execute("SELECT pg_cancel_backend(pid)" + WAITING);
                return grant.toCompletableFuture().isDone();
            });

            assertUnknown(grant);
        }
    }

    private AcquireCommand command() {
        return new AcquireCommand(key, owner, LEASE, 1, false, "test");
    }

    private static void assertUnknown(CompletionStage<?> call) {
        assertThatThrownBy(() -> answer(call))
                .hasStackTraceContaining(LockStoreException.class.getName())
                .hasStackTraceContaining("unknown");
    }

    private static LockStore isolated(String setting, Duration timeout) {
        return JdbcLockStore.create(
                DatabaseUrl.dataSource(url(setting)),
                JdbcLockStoreOptions.defaults().withCommandTimeout(timeout));
    }

    private static String url(String setting) {
        String url = server.jdbcUrl();
        return url + (url.contains("?") ? "&" : "?") + "options=-c%20" + setting;
    }
}
