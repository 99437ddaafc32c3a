package io.distlock.txn.log.jdbc;

import io.distlock.jdbc.SqlDialect;
import java.util.Map;
import java.util.Optional;

/**
 * The SQL of a log. Each write is one statement that is a transaction of its own, so no client can stop in the middle of one and keep
 * its locks; only opening an incarnation takes two. {@link FilteredPostgresLogDialect} is the exception.
 */
record Statements(
        SqlDialect sql,
        String writePrefix,
        boolean hasQueryTimeout,
        Optional<SessionSetting> lockWait,
        Optional<String> transactionBounds,
        Optional<String> silentSessions,
        String identity,
        String insertIdentity,
        String insertOwner,
        String insertLease,
        String renew,
        String owners,
        Optional<String> fenceLapsed,
        String idleOwner,
        String fenceIfLapsed,
        String fence,
        String isOwner,
        String isFenced,
        String retire,
        String commit,
        String commitInCallersTransaction,
        Optional<String> commitOfCallersTransaction,
        String abort,
        Optional<String> awaitStandby,
        String standing,
        String read,
        String page,
        String replace,
        Deletion delete,
        Deletion deleteIfFenced) {

    /** @param qualifiedPrefix for the statements that run on an initiator's connection, whose current schema can be a tenant's */
    static Statements of(LogDialect dialect, JdbcDecisionLogOptions options, String qualifiedPrefix) {
        SqlDialect sql = dialect.sql();
        String prefix = options.tablePrefix();
        long lockMillis = options.lockTimeout().toMillis();
        long rideMillis = options.rideTimeout().toMillis();
        String bounds = dialect.bounds(lockMillis);
        Map<String, String> marks = dialect.marksOfInitiator(rideMillis);
        String commitEnd = " " + dialect.lockToCommit() + " " + sql.unlessPresent();
        // Fails by a null where the owner may not commit and by the key where a decision stands, as nothing but a
        // failure
        // stops the COMMIT behind it; costs half as much as to count what another INSERT has done.
        String insertOrFail =
                """
                INSERT INTO %1$sdecision (seq, decision, content, incarnation)
                VALUES (?, ?, ?, (SELECT o.incarnation FROM %1$sowner o WHERE o.incarnation = ? AND NOT o.fenced%2$s %3$s))"""
                        .formatted(qualifiedPrefix, bounds, dialect.lockToCommit());
        String standing =
                """
                SELECT l.log_id, o.fenced, d.content FROM %1$slog l
                LEFT JOIN %1$sowner o ON o.incarnation = ?
                LEFT JOIN %1$sdecision d ON d.incarnation = o.incarnation AND d.seq = ?"""
                        .formatted(qualifiedPrefix);
        String delete = "DELETE FROM %sdecision WHERE incarnation = ?%s".formatted(prefix, bounds);
        String ifFenced =
                " AND EXISTS (SELECT 1 FROM %sowner o WHERE o.incarnation = ? AND o.fenced)".formatted(prefix);
        return new Statements(
                sql,
                dialect.writePrefix(lockMillis),
                dialect.hasQueryTimeout(),
                dialect.lockWait(lockMillis),
                dialect.transactionBounds(lockMillis, rideMillis),
                marks.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                "SELECT seq, session FROM %sdecision WHERE incarnation = ? AND patience_until < %s"
                                        .formatted(prefix, sql.now())),
                "SELECT log_id FROM %slog".formatted(prefix),
                "INSERT INTO %slog (singleton, log_id) VALUES (1, ?) ".formatted(prefix) + sql.unlessPresent(),
                "INSERT INTO %sowner (incarnation, fenced, description, since) VALUES (?, FALSE, ?, ?)"
                        .formatted(prefix),
                "INSERT INTO %slease (incarnation, lease_until) VALUES (?, %s)".formatted(prefix, sql.nowPlusMillis()),
                """
                UPDATE %1$slease l SET lease_until = %2$s WHERE l.incarnation = ?
                AND EXISTS (SELECT 1 FROM %1$sowner o WHERE o.incarnation = l.incarnation AND NOT o.fenced)%3$s"""
                        .formatted(prefix, sql.nowPlusMillis(), bounds),
                """
                SELECT o.incarnation, o.fenced, o.description, o.since, l.lease_until < %2$s AS lapsed
                FROM %1$sowner o JOIN %1$slease l ON l.incarnation = o.incarnation
                ORDER BY o.fenced DESC, l.lease_until LIMIT ?"""
                        .formatted(prefix, sql.now()),
                dialect.fenceLapsed(prefix, bounds),
                // Finds an owner that is not fenced and is not recording a decision.
                "SELECT o.incarnation FROM %sowner o WHERE o.incarnation = ? AND NOT o.fenced FOR UPDATE SKIP LOCKED"
                        .formatted(prefix),
                """
                UPDATE %1$sowner SET fenced = TRUE WHERE incarnation = ? AND NOT fenced
                AND EXISTS (SELECT 1 FROM %1$slease l WHERE l.incarnation = ? AND l.lease_until < %2$s)%3$s"""
                        .formatted(prefix, sql.now(), bounds),
                "UPDATE %sowner SET fenced = TRUE WHERE incarnation = ? AND NOT fenced%s".formatted(prefix, bounds),
                "SELECT 1 FROM %sowner WHERE incarnation = ?".formatted(prefix),
                "SELECT 1 FROM %sowner WHERE incarnation = ? AND fenced".formatted(prefix),
                """
                DELETE FROM %1$sowner WHERE incarnation = ? AND fenced
                AND NOT EXISTS (SELECT 1 FROM %1$sdecision d WHERE d.incarnation = ?)%2$s"""
                        .formatted(prefix, bounds),
                insert(prefix, sql, Map.of()) + " AND NOT o.fenced" + bounds + commitEnd,
                insert(qualifiedPrefix, sql, marks) + " AND NOT o.fenced" + dialect.bounds(lockMillis, rideMillis)
                        + commitEnd,
                dialect.withCommit(insertOrFail),
                insert(prefix, sql, Map.of()) + bounds + " " + dialect.lockToKeep() + " " + sql.unlessPresent(),
                dialect.awaitStandby(prefix, bounds),
                standing,
                "SELECT content FROM %sdecision WHERE incarnation = ? AND seq = ?".formatted(prefix),
                "SELECT seq, content FROM %sdecision WHERE incarnation = ? AND seq > ? ORDER BY seq LIMIT ?"
                        .formatted(prefix),
                "UPDATE %sdecision SET content = ? WHERE incarnation = ? AND seq = ? AND content = ?%s"
                        .formatted(prefix, bounds),
                new Deletion(delete, dialect.hasArrays()),
                new Deletion(delete + ifFenced, dialect.hasArrays()));
    }

    private static String insert(String prefix, SqlDialect sql, Map<String, String> marks) {
        StringBuilder columns = new StringBuilder();
        StringBuilder values = new StringBuilder();
        marks.forEach((column, value) -> {
            columns.append(", ").append(column);
            values.append(", ").append(value);
        });
        return """
                INSERT INTO %1$sdecision (incarnation, seq, decision, content%2$s)
                SELECT o.incarnation, %4$s, %5$s, %5$s%3$s FROM %1$sowner o
                WHERE o.incarnation = ?"""
                .formatted(prefix, columns, values, sql.parameter("BIGINT"), sql.parameter("VARCHAR"));
    }
}
