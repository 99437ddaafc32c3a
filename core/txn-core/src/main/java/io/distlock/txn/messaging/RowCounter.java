package io.distlock.txn.messaging;

import io.distlock.jdbc.SqlDialect;
import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Optional;

/** Counts on MySQL and MariaDB, whose variables ignore rollbacks, in a row of the message table that no relay reads. */
final class RowCounter implements SendCounter {

    private static final String INCREMENT =
            """
            INSERT INTO %s (id, lane, backdated, participant, transaction_id, branch, held, content_length, content, created_at, attempts)
            VALUES (%s, -1, 0, '%s', '%s', '%s', TRUE, 0, SPACE(0), %s, 1) ON DUPLICATE KEY UPDATE attempts = attempts + 1""";

    private final MessageStatements statements;
    private final String table;
    private final BranchId branch;

    /** Random and negative. A generated ID would change the application's {@code LAST_INSERT_ID()}. */
    private final long id;

    RowCounter(MessageStatements statements, String table, BranchId branch) {
        this.statements = statements;
        this.table = table;
        this.branch = branch;
        this.id = Long.MIN_VALUE
                | HexFormat.fromHexDigitsToLong(branch.transaction().log());
    }

    @Override
    public boolean increment(Connection connection, int expected) throws SQLException {
        String now = SqlDialect.of(connection).now();
        try {
            statements.update(
                    connection,
                    INCREMENT.formatted(table, id, branch.participant(), branch.transaction(), branch.branch(), now));
            return true;
        } catch (SQLException e) {
            // Connector/J rejects the statement itself, with no code of its own.
            if (e.getErrorCode() == 0 && String.valueOf(e.getMessage()).startsWith("Streaming result set")) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public boolean finish(Connection connection, int expected, Insert insert) throws SQLException {
        if (expected == 0) {
            var unused = increment(connection, 0); // deleting a missing row would lock a gap
        }
        String delete = "DELETE FROM %s WHERE id = %s AND attempts >= %s".formatted(table, id, expected);
        if (statements.update(connection, delete) == 0) {
            return false;
        }
        insert.run(connection, Optional.empty());
        return true;
    }

    /** InnoDB keeps a gap lock for an insert that a savepoint undoes. */
    @Override
    public boolean locksIfUndone(int expected) {
        return expected == 0;
    }
}
