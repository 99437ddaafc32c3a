package io.distlock.txn.log.jdbc;

import io.distlock.txn.TransactionId;
import io.distlock.txn.log.DecisionCodec;
import io.distlock.txn.log.PageCursor;
import io.distlock.txn.spi.DecisionPage;
import io.distlock.txn.spi.DecisionRecord;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The SQL over many decisions of one incarnation. Blocks. Thread-safe: it has no state. */
final class DecisionPages {

    private final StatementSource source;
    private final DecisionCodec codec = new DecisionCodec();

    DecisionPages(StatementSource source) {
        this.source = source;
    }

    /** Some decisions with a sequence above the given one. */
    DecisionPage page(Connection connection, String log, String incarnation, long after, int limit)
            throws SQLException {
        DecisionPage page = read(connection, log, incarnation, after, limit);
        if (!page.records().isEmpty()) {
            source.awaitStandby(connection, incarnation);
        }
        return page;
    }

    private DecisionPage read(Connection connection, String log, String incarnation, long after, int limit)
            throws SQLException {
        List<DecisionRecord> records = new ArrayList<>();
        long last = after;
        String sql = source.statements(connection).page();
        try (PreparedStatement select = source.prepareTimed(connection, sql);
                ResultSet row = StatementSource.query(select, incarnation, after, limit)) {
            while (row.next()) {
                last = row.getLong(1);
                records.add(codec.decode(new TransactionId(log, incarnation, last), row.getString(2)));
            }
        }
        return new DecisionPage(
                records, records.size() < limit ? Optional.empty() : Optional.of(new PageCursor(last).toString()));
    }

    void delete(Connection connection, String incarnation, List<TransactionId> transactions) throws SQLException {
        delete(connection, source.statements(connection).delete(), incarnation, transactions);
    }

    /** Nothing happens while the incarnation is not fenced. */
    void deleteIfFenced(Connection connection, String incarnation, List<TransactionId> transactions)
            throws SQLException {
        delete(connection, source.statements(connection).deleteIfFenced(), incarnation, transactions);
    }

    private void delete(Connection connection, Deletion deletion, String incarnation, List<TransactionId> transactions)
            throws SQLException {
        if (!transactions.isEmpty()) {
            List<Long> sequences =
                    transactions.stream().map(TransactionId::sequence).toList();
            source.bounded(connection, own -> deletion.of(source, own, incarnation, sequences));
        }
    }
}
