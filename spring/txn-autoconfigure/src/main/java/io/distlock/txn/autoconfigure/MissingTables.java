package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.CauseChain;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SqlFailure;
import io.distlock.jdbc.UnsupportedDatabaseException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Says how an application gets the tables of transactions that it lacks, all of them at once. Stateless. */
public final class MissingTables {

    /** ISO/IEC 9075-2, section 24: syntax error or access rule violation, so also a table that is not there. */
    private static final String REFUSED = "42";

    private static final Pattern MYSQL_DDL_DENIED = Pattern.compile("\\b(?:CREATE|REFERENCES) command denied");
    private static final String GRANT_DDL =
            "The user of the DataSource may not create distlock's tables. Run GRANT CREATE, REFERENCES ON <database>.* TO <user>,"
                    + " or create the tables in a migration and set distlock.initialize-schema=never.";

    private MissingTables() {}

    /**
     * What is wrong for certain, if the failure says so: it will not mend by itself, as a database that does not answer may.
     *
     * @param what cannot be done, for the message
     */
    public static Optional<TransactionConfigurationException> in(
            @Nullable Throwable failure, String what, DataSource dataSource) {
        Optional<SQLException> unsupported = find(failure, sql -> sql instanceof UnsupportedDatabaseException);
        if (unsupported.isPresent()) {
            return Optional.of(new TransactionConfigurationException(
                    what + ": " + unsupported.get().getMessage(),
                    "Use one of these databases, or another decision log: distlock.txn.log.type=zookeeper or quorum."));
        }
        return find(failure, MissingTables::isRefused)
                .map(refused -> new TransactionConfigurationException(
                        what + ": " + refused.getMessage(),
                        MYSQL_DDL_DENIED
                                        .matcher(String.valueOf(refused.getMessage()))
                                        .find()
                                ? GRANT_DDL
                                : action(platform(dataSource))));
    }

    private static String action(String platform) {
        return "Set distlock.initialize-schema=always, and all tables that the application needs are created. For individual"
                + " tables, distlock.txn.log.jdbc.initialize-schema=always and distlock.txn.tcc.initialize-schema=always take precedence."
                + " Or have Flyway or Liquibase run the scripts in the jar of txn-core: io/distlock/txn/decision-log-%1$s.sql for the decision log 'jdbc', io/distlock/txn/branch-%1$s.sql for participants."
                        .formatted(platform)
                + " If the tables exist, grant the user of the DataSource privileges on them. If that user may not create tables, set initialize-schema=never.";
    }

    private static boolean isRefused(SQLException failure) {
        return SqlFailure.of(failure) == SqlFailure.MISSING_TABLE
                || failure.getSQLState() != null && failure.getSQLState().startsWith(REFUSED);
    }

    private static Optional<SQLException> find(@Nullable Throwable failure, Predicate<SQLException> wanted) {
        return CauseChain.of(failure, SQLException.class).filter(wanted).findFirst();
    }

    private static String platform(DataSource dataSource) {
        try (Connection connection = dataSource.getConnection()) {
            return SqlDialect.of(connection).platform();
        } catch (SQLException e) {
            return "<platform>";
        }
    }
}
