package io.distlock.txn.log.jdbc;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;

/**
 * The database that holds a log, as far as it distinguishes the log from its copies. A copy has the same log id, and MySQL lists prepared
 * branches server-wide, so the copy's recovery finds the original's branches. To let it recognize them, the id of an incarnation consists of
 * ten random digits, three digits of a hash of the database name, and three check digits that distinguish it from a wholly random id.
 *
 * <p>The server's identity is left out, because a promoted replica must recover the transactions of its former primary.
 */
record LogDatabase(String name) {

    private static final int RANDOM_END = 10;
    private static final int DATABASE_END = 13;

    /** Asks the server, because a pooler can give the database another name in the URL. */
    static LogDatabase of(Connection connection, StatementSource source, String tablePrefix) throws SQLException {
        boolean isMySql = source.statements(connection).sql().platform().equals("mysql");
        int dot = tablePrefix.indexOf('.');
        if (isMySql && dot > 0) { // services that share such a log have different default databases
            return new LogDatabase(tablePrefix.substring(0, dot));
        }
        try (PreparedStatement select =
                        source.prepareTimed(connection, isMySql ? "SELECT DATABASE()" : "SELECT CURRENT_CATALOG");
                ResultSet row = select.executeQuery()) {
            row.next();
            return new LogDatabase(String.valueOf(row.getString(1)));
        }
    }

    String newIncarnation(RandomGenerator random) {
        String checked = HexFormat.of().toHexDigits(random.nextLong(), RANDOM_END) + hash(name);
        return checked + hash(checked);
    }

    /** Whether the incarnation was opened in a database with another name. One in 4,096 of the random ids that earlier releases write passes for one. */
    boolean isOfAnotherCopy(String incarnation) {
        return incarnation.endsWith(hash(incarnation.substring(0, DATABASE_END)))
                && !incarnation.startsWith(hash(name), RANDOM_END);
    }

    /** Ignores case, as some MySQL servers do for database names. */
    private static String hash(String text) {
        CRC32 crc = new CRC32();
        crc.update(text.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits(crc.getValue(), DATABASE_END - RANDOM_END);
    }
}
