package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** What a server says of itself. Stateless. */
final class ServerVersion {

    private static final int LENGTH_MAX = 80;

    private ServerVersion() {}

    /** The first column of the answer, fit for one line of a log; empty if the server does not tell. */
    static Optional<String> ask(Connection connection, String query) {
        try {
            return Optional.ofNullable(Sql.text(connection, query, 1)).map(ServerVersion::printable);
        } catch (SQLException e) {
            return Optional.empty(); // what is asked next fails too, and tells why
        }
    }

    private static String printable(String version) {
        String line = version.replaceAll("[^\\x20-\\x7e]", "?");
        return line.length() > LENGTH_MAX ? line.substring(0, LENGTH_MAX) + "..." : line;
    }
}
