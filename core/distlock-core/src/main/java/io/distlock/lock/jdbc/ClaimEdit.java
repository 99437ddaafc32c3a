package io.distlock.lock.jdbc;

import io.distlock.jdbc.SqlDialect;
import io.distlock.lock.spi.Owner;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A write that adds, replaces or removes the {@linkplain Claim claim} of one owner, whatever has happened to the other claims. Every reader
 * changes the row's revision, so an instance with a long round trip may never complete a write that is conditional on the revision.
 *
 * <p>The conditions keep readers and writers apart: a grant to a writer removes all readers' claims, and a new reader requires that there is
 * no writer and no queue. Adding or removing a waiter is always safe. An edit passes the lock on to no waiter; its next poll finds the lock.
 *
 * @param from the owner's claim as it was read; empty if it had none
 * @param to the owner's new claim; empty to remove it
 * @param after the row as the step computed it
 */
record ClaimEdit(Owner owner, String from, String to, LockRow after) {

    private static final String PADDED = "CONCAT(' ', COALESCE(claims, ''), ' ')";

    /** Empty if the write changes more than this owner's claim, apart from dropping expired claims. */
    static Optional<ClaimEdit> of(Write write, Owner owner) {
        if (write.changes().size() != 1) {
            return Optional.empty();
        }
        LockRow before = write.changes().get(0).before();
        LockRow after = write.changes().get(0).after();
        if (before.isAbsent()
                || owner.value().equals(before.owner())
                || !Objects.equals(before.owner(), after.owner())
                || before.lastToken() != after.lastToken()
                || !claims(before.claims(), owner, false).containsAll(claims(after.claims(), owner, false))) {
            return Optional.empty();
        }
        List<String> from = claims(before.claims(), owner, true);
        List<String> to = claims(after.claims(), owner, true);
        if (from.size() > 1 || to.size() > 1 || from.equals(to)) {
            return Optional.empty();
        }
        return Optional.of(new ClaimEdit(owner, String.join("", from), String.join("", to), after))
                .filter(ClaimEdit::keepsItsRole);
    }

    /** Returns false if a condition no longer holds. Waits briefly for a concurrent write, because the row is rarely unlocked. */
    boolean write(Session session, SqlDialect dialect) throws SQLException {
        String text = dialect.parameter("VARCHAR");
        String number = dialect.parameter("BIGINT");
        String contains = "POSITION(" + text + " IN " + PADDED + ")";
        boolean reads = Claim.READS.describes(to);
        Sql sql = new Sql();
        sql.add("UPDATE distlock_lock SET revision = GREATEST(revision + 1, " + number + ")", after.revision());
        sql.add(", keep_until_micros = GREATEST(keep_until_micros, " + number + ")", after.keepUntilMicros());
        if (reads) { // MySQL assigns from left to right, so holder comes last
            sql.add(", lease_end_micros = GREATEST(lease_end_micros, " + number + ")", after.leaseEndMicros());
            sql.add(
                    ", since_micros = CASE WHEN holder = '' THEN " + number + " ELSE since_micros END",
                    after.sinceMicros());
            sql.add(", holder = CASE WHEN holder = '' THEN " + text + " ELSE holder END", after.holder());
        }
        if (from.isEmpty()) {
            sql.add(", claims = TRIM(CONCAT(" + PADDED + ", " + text + "))", to);
        } else {
            sql.add(
                    ", claims = NULLIF(TRIM(REPLACE(" + PADDED + ", " + text + ", " + text + ")), '')",
                    padded(from),
                    padded(to));
        }
        sql.add(
                dialect.platform().equals(PostgresDriver.PLATFORM)
                        ? " FROM " + PostgresRowWriter.BOUND + " WHERE s.bound IS NOT NULL AND lock_id = ?"
                        : " WHERE lock_id = ?",
                after.id());
        if (from.isEmpty()) {
            sql.add(" AND " + contains + " = 0", Claim.markOf(owner));
        } else {
            sql.add(" AND " + contains + " > 0", padded(from));
        }
        if (reads) {
            sql.add(" AND owner IS NULL AND last_token = ?", after.lastToken());
        } else {
            sql.add(" AND COALESCE(owner, '') <> ?", owner.value());
        }
        if (reads && from.isEmpty()) {
            sql.add(" AND " + contains + " = 0", Claim.WAITING_MARK);
        }
        return session.update(sql.text.toString(), sql.parameters) > 0;
    }

    /** Whether a reader stays a reader and a waiter a waiter. Any other change depends on the order of the queue. */
    private boolean keepsItsRole() {
        return !Claim.MAY_READ.describes(to)
                && (from.isEmpty()
                        || to.isEmpty()
                        || from.contains(Claim.WAITING_MARK) == to.contains(Claim.WAITING_MARK));
    }

    private static String padded(String claim) {
        return claim.isEmpty() ? " " : " " + claim + " ";
    }

    private static List<String> claims(@Nullable String column, Owner owner, boolean own) {
        String mark = Claim.markOf(owner);
        return column == null
                ? List.of()
                : Arrays.stream(column.split(" ", -1))
                        .filter(claim -> claim.contains(mark) == own)
                        .toList();
    }

    /** A statement under construction. */
    private static final class Sql {

        private final StringBuilder text = new StringBuilder();
        private final List<Object> parameters = new ArrayList<>();

        void add(String part, Object... values) {
            text.append(part);
            parameters.addAll(List.of(values));
        }
    }
}
