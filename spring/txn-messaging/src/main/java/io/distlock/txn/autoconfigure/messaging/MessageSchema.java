package io.distlock.txn.autoconfigure.messaging;

import io.distlock.jdbc.DriverConnection;
import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.UnsupportedDatabaseException;
import io.distlock.txn.autoconfigure.MissingTables;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.database.TableSetup;
import io.distlock.txn.messaging.MessageTable;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.dao.DataAccessResourceFailureException;

/** Creates the tables of messages if that is configured, and checks that they exist. Stateless. */
final class MessageSchema {

    private static final Log logger = LogFactory.getLog(MessageSchema.class);
    private static final String SCRIPT = "io/distlock/txn/message-%s.sql";
    private static final String PROBLEM =
            "Transactional messages need the tables distlock_txn_message and distlock_txn_relay";

    private MessageSchema() {}

    /** A database that does not answer only fails the startup if the tables are to be created. */
    static void prepare(DataSource dataSource, MessageTable table, SchemaInitialization initialization) {
        boolean creates = TableSetup.isWanted(initialization, dataSource);
        String script = SCRIPT.formatted("<platform>");
        try (Connection connection = dataSource.getConnection()) {
            script = SCRIPT.formatted(SqlDialect.of(connection).platform());
            if (creates) {
                // Druid's wall filter cannot parse an identity column.
                TableSetup.run(SCRIPT, DriverConnection.of(connection));
            }
        } catch (UnsupportedDatabaseException e) {
            throw new TransactionConfigurationException(PROBLEM + ": " + e.getMessage(), "Use one of these databases.");
        } catch (SQLException e) {
            if (creates) {
                throw new DataAccessResourceFailureException(
                        PROBLEM + ", which cannot be created: " + e.getMessage(), e);
            }
            logger.debug("The database of messages does not answer", e);
        }
        requireReadable(dataSource, table, script);
    }

    private static void requireReadable(DataSource dataSource, MessageTable table, String script) {
        try {
            table.requireReadable();
        } catch (Exception e) {
            String problem = PROBLEM + " of " + script + ", which cannot be read: " + e.getMessage();
            if (MissingTables.in(e, PROBLEM, dataSource).isPresent()) {
                throw new TransactionConfigurationException(
                        problem,
                        "Set distlock.initialize-schema=always, or have Flyway or Liquibase run that script from the jar of txn-core."
                                + " If the tables exist, grant the user of the DataSource privileges on them. If that user may not create tables, set initialize-schema=never.");
            }
            logger.warn(problem);
        }
    }
}
