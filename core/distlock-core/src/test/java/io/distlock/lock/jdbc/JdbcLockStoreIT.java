package io.distlock.lock.jdbc;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** In a real server. */
@Tag("database")
@Tag("smoke")
class JdbcLockStoreIT extends JdbcLockStoreContract {

    @BeforeAll
    static void startDatabase() {
        use(LockDatabase.server());
    }
}
