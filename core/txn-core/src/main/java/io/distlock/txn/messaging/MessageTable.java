package io.distlock.txn.messaging;

import io.distlock.jdbc.SqlDialect;
import io.distlock.jdbc.SynchronousStandby;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.tcc.LocalTransactions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Format 2 of stored messages: one row per message in {@code distlock_txn_message}, and one per service in {@code distlock_txn_relay}. The scripts
 * {@code io/distlock/txn/message-<platform>.sql} create both.
 *
 * <p>The relay's queries have no parameters, so that they are planned each time. The table is usually empty, and a plan that was cached
 * then would read all of a backlog for every page. Thread-safe; all methods block.
 */
public final class MessageTable implements MessageStore {

    public static final String NAME = "distlock_txn_message";

    private static final int INLINE_LENGTH_MAX = 8192;
    private static final int ROWS_PER_INSERT = 128;
    private static final int LENGTH_PER_INSERT = 500_000;
    private static final int IDS_PER_DELETE = 1000;
    private static final int ERROR_LENGTH_MAX = 1500;

    private static final String INSERTED_COLUMNS =
            " (lane, backdated, participant, transaction_id, branch, held, content_length, content, created_at) VALUES ";
    private static final String SCAN =
            """
            SELECT id, lane, CASE WHEN held OR NOT (%s) THEN 1 WHEN retry_at > %s THEN 2 ELSE 0 END
            FROM %s WHERE %s > %s ORDER BY %s LIMIT %s""";
    private static final String ROWS =
            """
            SELECT id, lane, CASE WHEN held OR created_at >=
              (SELECT min(b.created_at) FROM distlock_txn_branch b WHERE b.state = 'SENDING' AND b.%s) THEN 1
              WHEN retry_at > %s THEN 2 ELSE 0 END, attempts, content_length, CASE WHEN content_length <= %s THEN content END,
              transaction_id, %s, %s
            FROM %s WHERE %s IN (%s) ORDER BY %s, backdated, id LIMIT %s""";
    private static final String ROLLED_BACK =
            """
            SELECT DISTINCT m.transaction_id, m.branch FROM distlock_txn_message m
            JOIN distlock_txn_branch b ON b.transaction_id = m.transaction_id AND b.branch = m.branch
            WHERE m.held AND m.%s AND b.%s AND b.state = 'CANCELLED' LIMIT 500""";

    /** What each INSERT statement also reads, on PostgreSQL. */
    record Returning(String columns, Reader reader) {

        @FunctionalInterface
        interface Reader {

            void read(ResultSet row) throws SQLException;
        }
    }

    private final String participant;
    private final String isOwn;
    private final MessageStatements statements;
    private final RosterRow roster;
    private final boolean isOrdered;

    /**
     * Creates the table of one service.
     *
     * @param statements must not read uncommitted rows, and should commit each statement by itself, so that a pause holds no lock
     * @param isOrdered whether a new message waits for those of other calls with its key
     */
    public MessageTable(
            String participant, LocalTransactions statements, Duration statementTimeout, boolean isOrdered) {
        this.isOrdered = isOrdered;
        this.participant = participant;
        this.isOwn = MessageStatements.belongsTo(participant);
        this.statements = new MessageStatements(statements, statementTimeout);
        this.roster = new RosterRow(participant, this.statements);
    }

    public boolean isOrdered() {
        return isOrdered;
    }

    String participant() {
        return participant;
    }

    /** Returns the row of another name in {@code distlock_txn_relay}. */
    RosterRow rosterOf(String name) {
        return new RosterRow(name, statements);
    }

    MessageReports reports() {
        return new MessageReports(participant, statements);
    }

    /** Throws if one of the tables cannot be read. */
    public void requireReadable() throws Exception {
        statements.query(
                dialect -> "SELECT lane, revision FROM distlock_txn_message, distlock_txn_relay WHERE 1 = 0",
                (row, dialect) -> true);
    }

    /**
     * Inserts messages in the caller's transaction, and returns their lanes.
     *
     * @param table the name by which this connection reaches the table
     * @param held whether they wait for {@link #release}
     */
    Set<Long> insert(
            Connection connection, String table, BranchId branch, Collection<MessageLine> messages, boolean held)
            throws SQLException {
        return insert(connection, table, branch, messages, held, null, Optional.empty());
    }

    /** Inserts messages that are not held in the caller's transaction, and returns their lanes. */
    Set<Long> insert(
            Connection connection,
            String table,
            BranchId branch,
            Collection<MessageLine> messages,
            Optional<Returning> returning)
            throws SQLException {
        return insert(connection, table, branch, messages, false, null, returning);
    }

    /** Inserts a message in a transaction of its own, and returns its lane. */
    Set<Long> insert(BranchId branch, MessageLine message) throws Exception {
        return statements.inTransaction(connection -> insert(connection, NAME, branch, List.of(message), false));
    }

    /** Returns a counter for the caller's transaction; empty on a database that has none. */
    Optional<SendCounter> counter(Connection connection, String table, BranchId branch) throws SQLException {
        return switch (SqlDialect.of(connection).platform()) {
            case "postgresql" -> Optional.of(new SettingCounter());
            case "mysql" -> Optional.of(new RowCounter(statements, table, branch));
            default -> Optional.empty();
        };
    }

    /** Inserts messages of format 1 ahead of all others in their lanes, in the order of their creation. */
    void insertBackdated(Connection connection, BranchId branch, Instant created, List<StoredMessage> messages)
            throws SQLException {
        var unused = insert(
                connection,
                NAME,
                branch,
                messages.stream().map(MessageLine::of).toList(),
                false,
                created,
                Optional.empty());
    }

    /** Lets the held messages of a branch go in the caller's transaction, and returns some of their lanes. */
    List<Long> release(Connection connection, BranchId branch) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        statements.update(connection, "UPDATE " + byTransaction(dialect) + " SET held = FALSE WHERE " + isOf(branch));
        return statements.query(
                connection,
                "SELECT lane FROM " + NAME + " WHERE " + isOf(branch) + " LIMIT " + LaneFinder.PAGE_SIZE,
                (row, unused) -> row.getLong(1));
    }

    /** Deletes all messages of a branch in the caller's transaction. */
    void erase(Connection connection, BranchId branch) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        statements.update(connection, delete(dialect) + byTransaction(dialect) + " WHERE " + isOf(branch));
    }

    /** Deletes some held messages of a branch in the caller's transaction. */
    void erase(Connection connection, BranchId branch, Set<String> messageIds) throws SQLException {
        List<RowKey> rows = statements
                .query(
                        connection,
                        "SELECT id, transaction_id, SUBSTRING(content, 1, 200) FROM " + NAME + " WHERE " + isOf(branch),
                        (row, dialect) -> Map.entry(key(row), MessageLines.idOf(row.getString(3))))
                .stream()
                .filter(row -> messageIds.contains(row.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        delete(connection, rows, "");
    }

    /** Deletes the held messages of branches that an instance that knows only format 1 has rolled back. */
    void eraseRolledBack() throws Exception {
        List<BranchId> branches = statements.query(
                dialect -> ROLLED_BACK.formatted(isOwn, isOwn),
                (row, dialect) -> new BranchId(TransactionId.parse(row.getString(1)), row.getString(2), participant));
        for (BranchId branch : branches) {
            statements.inTransaction(connection -> {
                erase(connection, branch);
                return branch;
            });
        }
    }

    /** Deletes the committed messages of a branch; false if there are none. */
    boolean discard(BranchId branch) throws Exception {
        return statements.inTransaction(connection -> {
            SqlDialect dialect = SqlDialect.of(connection);
            return statements.update(
                            connection,
                            delete(dialect) + byTransaction(dialect) + " WHERE NOT held AND " + isOf(branch))
                    > 0;
        });
    }

    /** Returns the first messages of a branch. */
    List<StoredMessage> messagesOf(BranchId branch, int limit) throws Exception {
        List<RowKey> rows = statements.query(
                dialect -> "SELECT id, transaction_id FROM " + NAME + " WHERE " + isOf(branch) + " ORDER BY id LIMIT "
                        + limit,
                (row, dialect) -> key(row));
        List<StoredMessage> messages = new ArrayList<>();
        for (RowKey row : rows) { // one by one and without payloads, which can be large
            contents(List.of(row))
                    .values()
                    .forEach(line -> messages.add(MessageLines.message(line).withoutPayload()));
        }
        return messages;
    }

    @Override
    public List<Sighting> scan(long afterLane, int limit) throws Exception {
        return sightings(NAME + "_lane", "lane", afterLane, limit);
    }

    @Override
    public List<Sighting> scanById(long afterId, int limit) throws Exception {
        return sightings("PRIMARY", "id", afterId, limit);
    }

    @Override
    public List<Row> rows(Collection<Long> lanes, int limit) throws Exception {
        return load(lanes, limit, dialect -> "lane");
    }

    /** No index matches the expression. */
    @Override
    public List<Row> rowsWithoutIndex(Collection<Long> lanes, int limit) throws Exception {
        return load(lanes, limit, dialect -> dialect.platform().equals("postgresql") ? "lane + 0" : "lane");
    }

    @Override
    public Map<RowKey, String> contents(Collection<RowKey> rows) throws Exception {
        return statements
                .query(
                        dialect -> "SELECT id, transaction_id, content FROM " + NAME + " WHERE " + isAmong(rows),
                        (row, dialect) -> Map.entry(key(row), row.getString(3)))
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    @Override
    public OptionalLong lastId() throws Exception {
        return statements
                .query(
                        dialect -> "SELECT id FROM " + NAME + " ORDER BY id DESC LIMIT 1",
                        (row, dialect) -> row.getLong(1))
                .stream()
                .mapToLong(Long::longValue)
                .findFirst();
    }

    @Override
    public void delete(List<RowKey> rows, String member) throws Exception {
        if (!rows.isEmpty()) {
            String fence = " AND EXISTS (SELECT 1 FROM distlock_txn_relay r WHERE r.%s AND r.members LIKE '%%%s%%')"
                    .formatted(isOwn, Roster.evidenceOf(member));
            statements.inTransaction(connection -> delete(connection, rows, fence));
        }
    }

    @Override
    public void postpone(List<Failure> failures) throws Exception {
        if (failures.isEmpty()) {
            return;
        }
        statements.inTransaction(connection -> {
            String sql =
                    "UPDATE %s SET attempts = attempts + 1, last_error = ?, retry_at = %s WHERE id = ? AND TRIM(transaction_id) = ?"
                            .formatted(NAME, SqlDialect.of(connection).nowPlusMillis());
            try (PreparedStatement update = statements.prepare(connection, sql)) {
                for (Failure failure : failures) {
                    String error = failure.error().replace('\0', ' ');
                    update.setString(1, error.substring(0, Math.min(error.length(), ERROR_LENGTH_MAX)));
                    update.setLong(2, failure.delay().toMillis());
                    update.setLong(3, failure.row().id());
                    update.setString(4, failure.row().transaction());
                    update.addBatch();
                }
                return update.executeBatch();
            }
        });
    }

    @Override
    public StoredRoster roster() throws Exception {
        return roster.read();
    }

    @Override
    public boolean replaceRoster(long revision, String text) throws Exception {
        return roster.replace(revision, text);
    }

    private List<Row> load(Collection<Long> lanes, int limit, Function<SqlDialect, String> lane) throws Exception {
        record Read(Row row, boolean hasStandby) {}
        List<Read> rows = statements.query(
                dialect -> ROWS.formatted(
                        isOwn,
                        dialect.now(),
                        INLINE_LENGTH_MAX,
                        dialect.platform().equals("postgresql") ? SynchronousStandby.IS_CONFIGURED : "FALSE",
                        PrimaryReads.column(dialect),
                        byLane(dialect),
                        lane.apply(dialect),
                        list(lanes),
                        lane.apply(dialect),
                        limit),
                (row, dialect) -> {
                    PrimaryReads.requirePrimary(row);
                    return new Read(
                            new Row(
                                    key(row),
                                    row.getLong(2),
                                    state(row.getInt(3)),
                                    row.getInt(4),
                                    row.getInt(5),
                                    row.getString(6)),
                            row.getBoolean(8));
                });
        if (!rows.isEmpty() && rows.get(0).hasStandby()) {
            roster.awaitStandby();
        }
        return rows.stream().map(Read::row).toList();
    }

    private List<Sighting> sightings(String index, String column, long after, int limit) throws Exception {
        return statements.query(
                dialect -> SCAN.formatted(isOwn, dialect.now(), using(dialect, index), column, after, column, limit),
                (row, dialect) -> new Sighting(row.getLong(1), row.getLong(2), state(row.getInt(3))));
    }

    private Set<Long> insert(
            Connection connection,
            String table,
            BranchId branch,
            Collection<MessageLine> messages,
            boolean held,
            @Nullable Instant created,
            Optional<Returning> returning)
            throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        String values = "(?, ?, ?, ?, ?, ?, ?, ?, " + (created == null ? dialect.now() : "?") + ")";
        long backdated = created == null ? 0 : Long.MIN_VALUE + ChronoUnit.MICROS.between(Instant.EPOCH, created);
        Set<Long> lanes = new LinkedHashSet<>();
        for (List<MessageLine> chunk : chunks(messages)) {
            String sql = "INSERT INTO " + table + INSERTED_COLUMNS + values + (", " + values).repeat(chunk.size() - 1)
                    + returning.map(wanted -> " RETURNING " + wanted.columns()).orElse("");
            try (PreparedStatement insert = statements.prepare(connection, sql)) {
                int index = 1;
                for (MessageLine message : chunk) {
                    long lane = Lane.of(branch, message.address(), isOrdered);
                    lanes.add(lane);
                    insert.setLong(index++, lane);
                    insert.setLong(index++, backdated);
                    insert.setString(index++, participant);
                    insert.setString(index++, branch.transaction().toString());
                    insert.setString(index++, branch.branch());
                    insert.setBoolean(index++, held);
                    insert.setInt(index++, message.text().length());
                    insert.setString(index++, message.text());
                    if (created != null) {
                        dialect.setInstant(insert, index++, created);
                    }
                }
                if (returning.isPresent()) {
                    try (ResultSet row = insert.executeQuery()) {
                        row.next();
                        returning.get().reader().read(row);
                    }
                } else {
                    insert.executeUpdate();
                }
            }
        }
        return lanes;
    }

    private static List<List<MessageLine>> chunks(Collection<MessageLine> messages) {
        List<List<MessageLine>> chunks = new ArrayList<>();
        List<MessageLine> chunk = new ArrayList<>();
        int length = 0;
        for (MessageLine message : messages) {
            if (chunks.isEmpty() || chunk.size() == ROWS_PER_INSERT || length > LENGTH_PER_INSERT) {
                chunk = new ArrayList<>();
                chunks.add(chunk);
                length = 0;
            }
            chunk.add(message);
            length += message.text().length();
        }
        return chunks;
    }

    private int delete(Connection connection, List<RowKey> rows, String condition) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        int deleted = 0;
        for (int first = 0; first < rows.size(); first += IDS_PER_DELETE) {
            List<RowKey> chunk = rows.subList(first, Math.min(rows.size(), first + IDS_PER_DELETE));
            deleted += statements.update(
                    connection, delete(dialect) + using(dialect, "PRIMARY") + " WHERE " + isAmong(chunk) + condition);
        }
        return deleted;
    }

    /** Only the ids can use an index. */
    private static String isAmong(Collection<RowKey> rows) {
        return "id IN (%s) AND CONCAT(id, ' ', transaction_id) IN (%s)"
                .formatted(
                        list(rows.stream().map(RowKey::id).toList()),
                        rows.stream()
                                .map(row -> "'" + row.id() + " " + row.transaction() + "'")
                                .collect(Collectors.joining(",")));
    }

    /** Parsing ensures that the text is safe in a statement. */
    private static RowKey key(ResultSet row) throws SQLException {
        return new RowKey(
                row.getLong("id"),
                TransactionId.parse(row.getString("transaction_id")).toString());
    }

    /** The parts of a branch id contain no quotes. */
    private String isOf(BranchId branch) {
        return "transaction_id = '" + branch.transaction() + "' AND branch = '" + branch.branch() + "' AND " + isOwn;
    }

    /** On MySQL, only this form of DELETE takes an index hint. */
    private static String delete(SqlDialect dialect) {
        return dialect.platform().equals("mysql") ? "DELETE " + NAME + " FROM " : "DELETE FROM ";
    }

    private static String byLane(SqlDialect dialect) {
        return using(dialect, NAME + "_lane");
    }

    private static String byTransaction(SqlDialect dialect) {
        return using(dialect, NAME + "_transaction");
    }

    /** InnoDB scans a small table, and a write then waits for the uncommitted rows of the application. */
    private static String using(SqlDialect dialect, String index) {
        return dialect.platform().equals("mysql") ? NAME + " FORCE INDEX (" + index + ")" : NAME;
    }

    private static State state(int code) {
        return switch (code) {
            case 0 -> State.READY;
            case 1 -> State.HELD;
            default -> State.POSTPONED;
        };
    }

    private static String list(Collection<Long> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
