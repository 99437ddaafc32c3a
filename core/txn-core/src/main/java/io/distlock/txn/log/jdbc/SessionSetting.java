package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * A setting that a database knows for a whole session only, so that it is made before a step and undone after it.
 *
 * @param make statement that remembers what was set before
 * @param undo statement that sets that again
 */
record SessionSetting(String make, String undo) {

    <T> T during(Connection connection, Steps.Step<T> step) throws SQLException {
        Sql.execute(connection, make);
        return step.runAndRestore(connection, used -> Sql.execute(used, undo));
    }
}
