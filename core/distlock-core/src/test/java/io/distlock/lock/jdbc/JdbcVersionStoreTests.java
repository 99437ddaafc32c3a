package io.distlock.lock.jdbc;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** In H2. */
@Tag("slow")
class JdbcVersionStoreTests extends JdbcVersionStoreContract {

    @BeforeAll
    static void startDatabase() {
        use(LockDatabase.h2());
    }
}
