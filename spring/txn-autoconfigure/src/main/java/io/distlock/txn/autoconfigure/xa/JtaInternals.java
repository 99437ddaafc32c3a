package io.distlock.txn.autoconfigure.xa;

import io.distlock.spring.LibraryInternals;
import io.distlock.txn.autoconfigure.database.HibernateSessions;
import io.distlock.txn.xa.PostgresDriver;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** Checks the internals of the libraries that JTA mode uses, and can work without. */
final class JtaInternals {

    private static final Log logger = LogFactory.getLog(JtaInternals.class);

    private JtaInternals() {}

    static void check() {
        LibraryInternals.of("the PostgreSQL driver")
                .expect(!PostgresDriver.isUnsupported(), PostgresDriver.INTERNALS)
                .checkOrWarn(logger, "A COMMIT or ROLLBACK statement inside a transaction is not detected.");
        HibernateSessions.checkInternals("io.distlock.txn.autoconfigure.xa.HibernateFlushing");
    }
}
