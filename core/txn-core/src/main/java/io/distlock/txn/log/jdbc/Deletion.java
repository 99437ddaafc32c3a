package io.distlock.txn.log.jdbc;

import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Deletes many decisions of one incarnation by one statement.
 *
 * @param sql every parameter of which is the incarnation
 * @param hasArrays whether the numbers of the decisions can be one parameter more
 */
record Deletion(String sql, boolean hasArrays) {

    /** How many there were. */
    int of(StatementSource source, Connection connection, String incarnation, List<Long> sequences)
            throws SQLException {
        int incarnations = (int) sql.chars().filter(c -> c == '?').count();
        List<Object> parameters = new ArrayList<>(Collections.nCopies(incarnations, incarnation));
        if (hasArrays) {
            Array array = connection.createArrayOf("bigint", sequences.toArray());
            try {
                parameters.add(array);
                return source.write(connection, sql + " AND seq = ANY(?)", parameters.toArray());
            } finally {
                array.free();
            }
        }
        String numbers =
                sequences.stream().map(String::valueOf).collect(Collectors.joining(", ", " AND seq IN (", ")"));
        return source.write(connection, sql + numbers, parameters.toArray());
    }
}
