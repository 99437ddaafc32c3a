package io.distlock.txn.xa;

import io.distlock.txn.spi.LocalBranch;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** A local branch that accepts further rows after the application's work. Confined to the thread that ends the transaction. */
public interface JdbcLocalBranch extends LocalBranch {

    /** Statements that commit with the branch. */
    @FunctionalInterface
    interface Write {

        void run(Connection connection) throws SQLException;
    }

    /** Runs the statements, unless the branch belongs to another data source or is known to be unable to commit. */
    void writeIfIn(DataSource dataSource, Write write) throws SQLException;
}
