package io.distlock.lock.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.LoginRejectedException;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In H2. */
@Tag("slow")
class JdbcLockStoreTests extends JdbcLockStoreContract {

    @BeforeAll
    static void startDatabase() {
        use(LockDatabase.h2());
    }

    @Test
    void wrongPasswordIsReportedAsRejectedLogin() {
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        try (LockDatabase secured = LockDatabase.open(url, () -> {});
                LockStore rejected = JdbcLockStore.create(DatabaseUrl.dataSource(url), OPTIONS)) {
            secured.execute("ALTER USER sa SET PASSWORD 'changed'");

            assertThatThrownBy(rejected.ping().toCompletableFuture()::join)
                    .hasCauseInstanceOf(LoginRejectedException.class);
        }
    }
}
