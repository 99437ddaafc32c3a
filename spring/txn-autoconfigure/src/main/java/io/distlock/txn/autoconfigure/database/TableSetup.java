package io.distlock.txn.autoconfigure.database;

import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.tcc.BranchTable;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.util.ClassUtils;

/** Creates distlock's tables at startup, where the application wants that. Stateless. */
public final class TableSetup {

    private static final String EMBEDDED = "org.springframework.boot.jdbc.EmbeddedDatabaseConnection";

    private TableSetup() {}

    /** May connect to the database. */
    public static boolean isWanted(SchemaInitialization initialization, DataSource dataSource) {
        return initialization == SchemaInitialization.ALWAYS
                || (initialization == SchemaInitialization.EMBEDDED
                        && ClassUtils.isPresent(EMBEDDED, TableSetup.class.getClassLoader())
                        && EmbeddedDatabaseConnection.isEmbedded(dataSource));
    }

    /**
     * Runs a script from the jar of txn-core.
     *
     * @param script its path, with {@code %s} for the platform
     */
    public static void run(String script, Connection connection) throws SQLException {
        String path = "/" + script.formatted(SqlDialect.of(connection).platform());
        SqlScript.of(SqlScript.read(BranchTable.class, path)).run(connection);
    }
}
