package io.distlock.txn.xa;

/** Reports whether the installed PostgreSQL driver has the internal API that branches use. */
public final class PostgresDriver {

    /** Names that API in messages. */
    public static final String INTERNALS = "parts of org.postgresql.core";

    private PostgresDriver() {}

    /** Whether the driver is on the class path, but lacks that API. */
    public static boolean isUnsupported() {
        try {
            Class.forName("org.postgresql.Driver", false, PostgresDriver.class.getClassLoader());
            return !PostgresSession.USABLE;
        } catch (ClassNotFoundException absent) {
            return false;
        }
    }
}
