package io.distlock.txn.autoconfigure.tcc;

import io.distlock.jdbc.UnsupportedDatabaseException;
import io.distlock.txn.autoconfigure.MissingTables;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.database.TableSetup;
import io.distlock.txn.tcc.BranchTable;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessResourceFailureException;

/** Creates the table of branches where that is wanted, and looks whether it is there. */
final class BranchSchema {

    static final String TABLE = "distlock_txn_branch";

    private static final Logger log = LoggerFactory.getLogger(BranchSchema.class);

    private BranchSchema() {}

    /** Uses plain connections, because the JTA transaction manager cannot begin a transaction during startup. */
    static void prepare(DataSource dataSource, SchemaInitialization initialization) {
        if (TableSetup.isWanted(initialization, dataSource)) {
            create(dataSource);
        }
        try {
            new BranchTable(new JdbcLocalTransactions(dataSource)).requireReadable();
        } catch (Exception e) {
            MissingTables.in(e, "Table distlock_txn_branch cannot be read in the participant's database", dataSource)
                    .ifPresent(missing -> {
                        throw missing;
                    });
            log.warn("Participants cannot work yet: {}", e.getMessage());
        }
    }

    private static void create(DataSource dataSource) {
        try (Connection connection = dataSource.getConnection()) {
            TableSetup.run("io/distlock/txn/branch-%s.sql", connection);
        } catch (UnsupportedDatabaseException e) {
            throw new TransactionConfigurationException(
                    "There is no script for the table of branches: " + e.getMessage(),
                    "Create the table by other means, and set distlock.txn.tcc.initialize-schema=never.");
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException(
                    "Table distlock_txn_branch cannot be created: " + e.getMessage(), e);
        }
    }
}
