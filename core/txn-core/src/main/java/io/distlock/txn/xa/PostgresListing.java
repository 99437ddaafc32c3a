package io.distlock.txn.xa;

import io.distlock.jdbc.ReplicaCheck;
import io.distlock.jdbc.SynchronousStandby;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Lists the prepared branches of a PostgreSQL database with their ages. Unlike pgJDBC's {@code recover}, it includes the distlock branches of
 * other roles: this session cannot complete them, but they must not pass for completed. As thread-safe as the connection.
 */
final class PostgresListing extends DelegatingXaResource {

    /** One statement, because a pooler or proxy can send two to different servers. */
    private static final String QUERY =
            "SELECT gid, (EXTRACT(EPOCH FROM clock_timestamp() - prepared) * 1000)::bigint, replica, synchronous"
                    + " FROM (SELECT %s AS replica, " + SynchronousStandby.IS_CONFIGURED + " AS synchronous) server"
                    + " LEFT JOIN pg_prepared_xacts ON %s"
                    + " AND (gid LIKE '" + BranchXid.FORMAT_ID + "%%' OR pg_has_role(current_user, owner, 'member'))";

    private final Connection connection;

    PostgresListing(Connection connection, XAResource resource) {
        super(resource);
        this.connection = connection;
    }

    @Override
    public Xid[] recover(int flag) throws XAException {
        return list(connection);
    }

    static Xid[] list(Connection connection) throws XAException {
        return read(connection).branches().toArray(Xid[]::new);
    }

    static XaListing read(Connection connection) throws XAException {
        return read(connection, "database = current_database()");
    }

    static XaListing readAllDatabases(Connection connection) throws XAException {
        return read(connection, "true");
    }

    private static XaListing read(Connection connection, String databases) throws XAException {
        List<Xid> listed = new ArrayList<>();
        boolean isFromReplica = false;
        boolean hasStandby = false;
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        QUERY.formatted(ReplicaCheck.postgresCondition(connection), databases))) {
            while (row.next()) {
                String name = row.getString(1);
                if (name != null) {
                    parse(name, Duration.ofMillis(Math.max(0, row.getLong(2)))).ifPresent(listed::add);
                }
                isFromReplica = row.getBoolean(3);
                hasStandby = row.getBoolean(4);
            }
        } catch (SQLException e) {
            throw (XAException) new XAException(XAException.XAER_RMERR).initCause(e);
        }
        return new XaListing(listed, isFromReplica, hasStandby);
    }

    /** Reads the driver's name of a branch, {@code format_base64_base64}. Empty for transactions that were prepared without XA. */
    static Optional<Listed> parse(String name, Duration age) {
        String[] parts = name.split("_", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            Base64.Decoder base64 = Base64.getDecoder();
            return Optional.of(new Listed(
                    name, Integer.parseInt(parts[0]), base64.decode(parts[1]), base64.decode(parts[2]), age));
        } catch (IllegalArgumentException notAnXid) {
            return Optional.empty();
        }
    }

    /** A prepared branch, with its age by the clock of the database. Immutable. */
    static final class Listed extends ListedXid {

        private final String name;
        private final Duration age;

        private Listed(String name, int format, byte[] transaction, byte[] qualifier, Duration age) {
            super(format, transaction, qualifier);
            this.name = name;
            this.age = age;
        }

        Duration age() {
            return age;
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
