package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.SqlFailure;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.spi.Owner;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The SQL of identity, owners and leases. Blocks. Thread-safe: it has no state. */
final class Owners {

    private final StatementSource source;
    private final SilentInitiators silent;

    Owners(StatementSource source) {
        this.source = source;
        this.silent = new SilentInitiators(source);
    }

    /** The identity of the log; this one if it has none yet. */
    String identity(Connection connection, String proposal) throws SQLException {
        Optional<String> present = identity(connection);
        if (present.isPresent()) {
            return present.get();
        }
        try {
            String insert = source.statements(connection).insertIdentity();
            source.bounded(connection, own -> source.write(own, insert, proposal));
        } catch (SQLException e) {
            if (SqlFailure.of(e) != SqlFailure.DUPLICATE_KEY) {
                throw e;
            }
        }
        return identity(connection)
                .orElseThrow(() -> new DecisionLogException("The decision log has lost its identity"));
    }

    String newIncarnation(Connection connection, RandomGenerator random) throws SQLException {
        return source.database(connection).newIncarnation(random);
    }

    /** Makes an owner with a lease, in one transaction: an owner without one would count as gone. */
    void open(Connection connection, Owner owner, Duration lease) throws SQLException {
        Statements statements = source.statements(connection);
        connection.setAutoCommit(false);
        boolean done = false;
        try (PreparedStatement insertOwner = source.prepareTimed(connection, statements.insertOwner());
                PreparedStatement insertLease = source.prepareTimed(connection, statements.insertLease())) {
            insertOwner.setString(1, owner.incarnation());
            insertOwner.setString(2, owner.description());
            statements.sql().setInstant(insertOwner, 3, owner.since());
            insertOwner.executeUpdate();
            insertLease.setString(1, owner.incarnation());
            insertLease.setLong(2, lease.toMillis());
            insertLease.executeUpdate();
            connection.commit();
            done = true;
        } finally {
            if (!done) {
                connection.rollback();
            }
            connection.setAutoCommit(true);
        }
    }

    /** False if the incarnation is fenced or gone. One whose lease is over and that nobody fenced goes on. */
    boolean renew(Connection connection, String incarnation, Duration lease) throws SQLException {
        String renew = source.statements(connection).renew();
        return source.bounded(connection, own -> source.write(own, renew, lease.toMillis(), incarnation)) == 1;
    }

    /** At most so many, those first that are gone. Fences whose lease is over, so that nobody who was seen dead comes back. */
    List<Owner> list(Connection connection, int limit) throws SQLException {
        List<Owner> owners = new ArrayList<>();
        List<String> lapsed = read(connection, limit, owners);
        if (lapsed.isEmpty()) {
            return owners;
        }
        fenceLapsed(connection, lapsed);
        owners.clear();
        for (String decidesJustNow : read(connection, limit, owners)) {
            silent.end(connection, decidesJustNow);
        }
        return owners;
    }

    private void fenceLapsed(Connection connection, List<String> lapsed) throws SQLException {
        Optional<String> all = source.statements(connection).fenceLapsed();
        if (all.isPresent()) {
            source.bounded(connection, bounded -> source.write(bounded, all.get()));
            return;
        }
        String fence = source.statements(connection).fenceIfLapsed();
        for (String incarnation : lapsed) {
            if (source.finds(connection, source.statements(connection).idleOwner(), incarnation)) {
                source.bounded(connection, bounded -> source.write(bounded, fence, incarnation, incarnation));
            }
        }
    }

    /** Waits for those that decide. */
    void fence(Connection connection, String incarnation) throws SQLException {
        try {
            source.bounded(connection, bounded -> {
                Statements statements = source.statements(bounded);
                // On MySQL, the update would wait for a rejected initiator even if the owner is already fenced.
                return source.finds(bounded, statements.isFenced(), incarnation)
                        ? 0
                        : source.write(bounded, statements.fence(), incarnation);
            });
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.LOCK_TIMEOUT) {
                silent.end(connection, incarnation);
            }
            throw e;
        }
    }

    /** True if there is no such owner afterwards. */
    boolean retire(Connection connection, String incarnation) throws SQLException {
        try {
            String retire = source.statements(connection).retire();
            if (source.bounded(connection, bounded -> source.write(bounded, retire, incarnation, incarnation)) == 1) {
                return true;
            }
        } catch (SQLException e) {
            if (SqlFailure.of(e) == SqlFailure.STILL_REFERRED) {
                return false; // an ABORT that was being recorded meanwhile
            }
            throw e;
        }
        return !source.finds(connection, source.statements(connection).isOwner(), incarnation);
    }

    Optional<String> identity(Connection connection) throws SQLException {
        return source.text(connection, source.statements(connection).identity());
    }

    /** Those among them that should be fenced. */
    private List<String> read(Connection connection, int limit, List<Owner> owners) throws SQLException {
        List<String> lapsed = new ArrayList<>();
        Statements statements = source.statements(connection);
        try (PreparedStatement select = source.prepareTimed(connection, statements.owners());
                ResultSet row = StatementSource.query(select, limit)) {
            while (row.next()) {
                boolean fenced = row.getBoolean(2);
                if (!fenced && row.getBoolean(5)) {
                    lapsed.add(row.getString(1));
                }
                owners.add(new Owner(
                        row.getString(1),
                        !fenced,
                        row.getString(3),
                        statements.sql().getInstant(row, 4)));
            }
        }
        return lapsed;
    }
}
