package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/**
 * The rows of ordered messages and the relay's roster, as a released version stores them. Versions that compute different lanes for one key,
 * or read different slots from the roster, deliver that key concurrently.
 */
class ReleasedFormatTests {

    private static final String PARTICIPANT = "messages:orders";
    private static final BranchId COMMITTED = branch(1);
    private static final BranchId UNDECIDED = branch(2);
    private static final BranchId UNORDERED = branch(3);

    private static final StoredMessage PLACED = kafka(1, Map.of("key", "Nw==", "value", "cGxhY2Vk"));
    private static final StoredMessage HELD = kafka(2, Map.of("key", "Nw==", "value", "aGVsZA=="));
    private static final StoredMessage MOVED = kafka(3, Map.of("key", "Nw==", "value", "bW92ZWQ="));

    /** One for each further way to select a lane. */
    private static final List<StoredMessage> OTHERS = List.of(
            kafka(4, Map.of("key", "OA==", "partition", "3", "header0", "tenant", "header0.value", "YWNtZQ==")),
            kafka(5, Map.of("value", "bm8ga2V5")),
            rabbit(6, "shop", Map.of("routingKey", "geprüft", "body", "w7w=", "mandatory", "false")),
            rabbit(7, "", Map.of("routingKey", "invoices", "body", "")));

    private static final Roster ROSTER = new Roster(List.of(
            new Roster.Member("00000000000000a1", true, 0x8000_00f0, 1_800_000_008_000L, false),
            new Roster.Member("00000000000000a2", false, 0x0000_ff00, 1_799_999_990_000L, false),
            new Roster.Member("00000000000000a3", true, 0, 1_800_000_007_000L, true),
            new Roster.Member("00000000000000a4", false, 0x0000_0003, 1_799_999_999_000L, true)));

    private static final Map<String, Integer> QUEUES = Map.of("broker-a", 4, "broker ü", 16);

    private static final Pattern FIELDS = Pattern.compile("(?<=\"fields\":\\{)[^}]*");
    private static final Pattern CURRENT_TIME = Pattern.compile("'(?!2001-)[0-9]{4}-[0-9-]{5} [0-9:.+]+'");

    @Test
    void messagesAreWrittenToTheSameLanesAndPositions() {
        assertThat(comparable(writeMessages())).containsExactlyElementsOf(comparable(releasedMessages()));
    }

    @Test
    void releasedMessagesAreReadWholeAndInOrder() throws Exception {
        DataSource database = emptyDatabase();
        SqlRecords.run(database, script("branch"));
        SqlRecords.load(database, releasedMessages());
        MessageTable table = table(database);

        assertThat(rowsInLaneOf(PLACED, table))
                .containsExactly(
                        Map.entry(MOVED, MessageStore.State.READY),
                        Map.entry(PLACED, MessageStore.State.READY),
                        Map.entry(HELD, MessageStore.State.HELD));
        for (StoredMessage message : OTHERS) {
            assertThat(rowsInLaneOf(message, table)).containsExactly(Map.entry(message, MessageStore.State.READY));
        }
    }

    @Test
    void rosterIsWrittenTheSame() {
        assertThat(ROSTER.text()).isEqualTo(releasedRoster());
    }

    @Test
    void releasedRosterIsReadWhole() {
        assertThat(Roster.parse(releasedRoster())).isEqualTo(ROSTER);
    }

    /** A member searches the stored text for itself, also after another version has rewritten it. */
    @Test
    void onlyLiveMembersAreFoundInTheReleasedRoster() {
        assertThat(releasedRoster())
                .contains(Roster.evidenceOf("00000000000000a1"))
                .doesNotContain(Roster.evidenceOf("00000000000000a2"));
    }

    @Test
    void lanesBelongToTheSameSlots() {
        assertThat(writeSlots().texts())
                .isEqualTo(StoredRecords.released(1, "relay-slots", ReleasedFormatTests::writeSlots)
                        .texts());
    }

    @Test
    void unorderedMessagesGetTheSameLanes() {
        assertThat(writeUnorderedLanes().texts())
                .isEqualTo(StoredRecords.released(2, "unordered-lanes", ReleasedFormatTests::writeUnorderedLanes)
                        .texts());
    }

    @Test
    void queuesOfATopicAreWrittenTheSame() {
        assertThat(comparable(writeQueues())).containsExactlyElementsOf(comparable(releasedQueues()));
    }

    @Test
    void releasedQueuesIncludeABrokerThatIsDown() throws Exception {
        DataSource database = emptyDatabase();
        SqlRecords.load(database, releasedQueues());

        assertThat(queues(database).reconcile(new TreeMap<>(Map.of("broker-a", 4))))
                .isEqualTo(QUEUES);
    }

    private static StoredRecords releasedQueues() {
        return StoredRecords.released(1, "topic-queues-h2", ReleasedFormatTests::writeQueues);
    }

    private static StoredRecords writeQueues() {
        DataSource database = emptyDatabase();
        SqlRecords.run(database, script("message"));
        try {
            var unused = queues(database).reconcile(new TreeMap<>(QUEUES));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return SqlRecords.of(script("message"), database, "distlock_txn_relay");
    }

    private static TopicQueues queues(DataSource database) {
        return new TopicQueues(
                table(database), new StoredMessage("message-1", "rocket", "rocketMQTemplate", "orders", Map.of()));
    }

    private static StoredRecords releasedMessages() {
        return StoredRecords.released(2, "message-lanes-h2", ReleasedFormatTests::writeMessages);
    }

    private static String releasedRoster() {
        return StoredRecords.released(1, "relay-roster", () -> StoredRecords.of(Map.of(PARTICIPANT, ROSTER.text())))
                .texts()
                .get(PARTICIPANT);
    }

    private static StoredRecords writeMessages() {
        DataSource database = emptyDatabase();
        SqlRecords.run(database, script("message"));
        MessageTable table = table(database);
        try (Connection connection = database.getConnection()) {
            table.insert(connection, MessageTable.NAME, COMMITTED, List.of(MessageLine.of(PLACED)), false);
            table.insert(connection, MessageTable.NAME, UNDECIDED, List.of(MessageLine.of(HELD)), true);
            table.insertBackdated(connection, UNORDERED, Instant.parse("2001-02-03T04:05:06.789012Z"), List.of(MOVED));
            table.insert(
                    connection,
                    MessageTable.NAME,
                    COMMITTED,
                    OTHERS.stream().map(MessageLine::of).toList(),
                    false);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return SqlRecords.of(script("message"), database, MessageTable.NAME);
    }

    private static StoredRecords writeUnorderedLanes() {
        return StoredRecords.of(OTHERS.stream()
                .collect(Collectors.toMap(
                        StoredMessage::id, message -> String.valueOf(Lane.of(COMMITTED, message, false)))));
    }

    private static StoredRecords writeSlots() {
        return StoredRecords.of(OTHERS.stream()
                .map(message -> Lane.of(COMMITTED, message, true))
                .collect(Collectors.toMap(String::valueOf, lane -> Integer.toBinaryString(Lane.slotBit(lane)))));
    }

    /** Keeps the long numbers that {@link StoredRecords#form} hides. The fields of a message have no order. */
    private static List<String> comparable(StoredRecords records) {
        return records.about("INSERT INTO").lines().stream()
                .map(line -> CURRENT_TIME.matcher(line).replaceAll("<now>"))
                .map(line -> FIELDS.matcher(line)
                        .replaceAll(fields -> Matcher.quoteReplacement(
                                Stream.of(fields.group().split(",", -1))
                                        .sorted()
                                        .collect(Collectors.joining(",")))))
                .toList();
    }

    private static List<Map.Entry<StoredMessage, MessageStore.State>> rowsInLaneOf(
            StoredMessage message, MessageTable table) throws Exception {
        return table.rows(List.of(Lane.of(COMMITTED, message, true)), 100).stream()
                .map(row -> Map.entry(MessageLines.message(row.content()), row.state()))
                .toList();
    }

    private static DataSource emptyDatabase() {
        return DatabaseUrl.dataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private static MessageTable table(DataSource database) {
        return new MessageTable(PARTICIPANT, new JdbcLocalTransactions(database), TestTimeout.LIMIT, true);
    }

    private static String script(String name) {
        return SqlScript.read(MessageTable.class, "/io/distlock/txn/%s-h2.sql".formatted(name));
    }

    private static BranchId branch(int sequence) {
        return new BranchId(new TransactionId("00000000000000a1", "00000000000000b1", sequence), "1", PARTICIPANT);
    }

    private static StoredMessage kafka(int number, Map<String, String> fields) {
        return new StoredMessage("message-" + number, "kafka", "kafkaTemplate", "orders", fields);
    }

    private static StoredMessage rabbit(int number, String exchange, Map<String, String> fields) {
        return new StoredMessage("message-" + number, "rabbit", "rabbitTemplate", exchange, fields);
    }
}
