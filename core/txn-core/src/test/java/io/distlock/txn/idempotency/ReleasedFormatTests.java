package io.distlock.txn.idempotency;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.IdempotencyKeyReusedException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.avro.util.Utf8;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The requests of each release that changed their digests. {@code d66f4be2} added the field {@code request} to the result. {@code 7fd4d8c2}
 * also writes {@code requestContent}, and a second row for a key of a generated class. {@code b5d44118c} omits default values from both
 * digests, and writes the field {@code user}.
 */
class ReleasedFormatTests {

    private static final Duration CENTURY = Duration.ofDays(36_500);
    private static final String RESULT = "{\"version\":1,\"arguments\":[\"receipt\"]}";
    private static final Request.User ALICE = new Request.User("alice", "https://north.example");

    /** The argument of each operation, for an item. */
    private static final Map<String, Function<String, Object>> ARGUMENTS = Map.of(
            "text", item -> item,
            "defaults", item -> new Order(item, 0, List.of()),
            "subtype", item -> new Command(new Deposit(item)),
            "values",
                    item -> Map.of(
                            "tags",
                            Set.of(item, "gift ü"),
                            "price",
                            new BigDecimal("19.90"),
                            "due",
                            ZonedDateTime.parse("2027-03-01T10:00+01:00[Europe/Berlin]"),
                            "bytes",
                            new byte[] {1, 2}),
            "avro", item -> new Event(avro(item), 0),
            "protobuf", StringValue::of);

    private DataSource database = emptyDatabase();

    @ParameterizedTest
    @ValueSource(strings = {"a66c1c3a", "d66f4be2", "7fd4d8c2", "b5d44118c"})
    void repeatGetsTheStoredResultEachTime(String release) {
        load(release);

        for (int repeat = 0; repeat < 2; repeat++) {
            ARGUMENTS.forEach((name, argument) -> assertThat(claim(name, "a", argument.apply("tea")))
                    .as(name)
                    .get()
                    .asString()
                    .contains("receipt"));
            assertThat(claim("avro-key", avro("a"), "tea")).get().asString().contains("receipt");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a66c1c3a", "d66f4be2", "7fd4d8c2", "b5d44118c"})
    void anotherRequestWithTheKeyIsRejected(String release) {
        load(release);

        ARGUMENTS.forEach((name, argument) -> assertRejected(name, "a", argument.apply("jam"), "other arguments"));
        assertRejected("avro-key", avro("a"), "jam", "other arguments");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a66c1c3a", "d66f4be2", "7fd4d8c2", "b5d44118c"})
    void repeatOfACallThatCommittedDespiteAnExceptionIsRecognized(String release) {
        load(release);

        ARGUMENTS.forEach((name, argument) -> {
            assertRejected(name, "failed", argument.apply("tea"), "noRollbackFor");
            assertRejected(name, "failed", argument.apply("jam"), "other arguments");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"d66f4be2", "7fd4d8c2", "b5d44118c"})
    void classMayGainAFieldWithItsDefaultValue(String release) {
        load(release);

        assertThat(claim("defaults", "a", new GrownOrder("tea", 0, List.of(), false)))
                .isPresent();
        assertRejected("defaults", "a", new GrownOrder("tea", 0, List.of(), true), "other arguments");
    }

    @ParameterizedTest
    @ValueSource(strings = {"d66f4be2", "7fd4d8c2", "b5d44118c"})
    void anotherSubtypeWithTheSameFieldsIsRejected(String release) {
        load(release);

        assertRejected("subtype", "a", new Command(new Withdrawal("tea")), "other arguments");
    }

    @ParameterizedTest
    @ValueSource(strings = {"7fd4d8c2", "b5d44118c"})
    void cachesOfGeneratedClassesDoNotCount(String release) {
        load(release);

        assertThat(claim("avro", "a", new Event(used(avro("tea")), 0))).isPresent();
        assertThat(claim("protobuf", "a", used(StringValue.of("tea")))).isPresent();
        assertThat(claim("avro-key", used(avro("a")), "tea")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a66c1c3a", "d66f4be2", "7fd4d8c2"})
    void recordWithoutAUserIsComparedByItsFingerprintAlone(String release) throws SQLException {
        load(release);
        Request repeat = request("text", "a", "tea").by(List.of(ALICE));

        try (Connection connection = database.getConnection()) {
            assertThat(new RequestTable(connection).claim(repeat, CENTURY, TestTimeout.LIMIT, () -> {}))
                    .isPresent();
        }
    }

    @Test
    void usersAndObjectKeysAreWrittenTheSame() {
        assertThat(rowsOf(writeUsersAndKeys())).containsExactlyInAnyOrderElementsOf(rowsOf(loadUsersAndKeys()));
    }

    @Test
    void onlyTheSameUserGetsTheResult() {
        loadUsersAndKeys();
        Request call = request("user", "a", "tea");

        assertThat(claim(call.by(List.of(ALICE)))).get().asString().contains("receipt");
        for (Request other : List.of(call, call.by(List.of(new Request.User("alice", "https://south.example"))))) {
            assertThatThrownBy(() -> claim(other)).isInstanceOf(IdempotencyKeyReusedException.class);
        }
    }

    @Test
    void resultOfAnUnknownUserIsRecognized() {
        loadUsersAndKeys();

        assertThat(claim("unknown-user", "a", "tea")).get().matches(Request::isOfUnknownUser);
    }

    @Test
    void classOfAKeyMayGainAFieldWithItsDefaultValue() {
        loadUsersAndKeys();

        assertThat(claim("object-key", new Order("a", 0, List.of()), "tea")).isPresent();
        assertThat(claim("object-key", new GrownOrder("a", 0, List.of(), false), "tea"))
                .isPresent();
        assertThat(claim("object-key", new GrownOrder("a", 0, List.of(), true), "tea"))
                .isEmpty();
    }

    private StoredRecords loadUsersAndKeys() {
        StoredRecords released = StoredRecords.released(1, "request-users-and-keys-h2", this::writeUsersAndKeys);
        database = emptyDatabase();
        SqlRecords.load(database, released);
        return released;
    }

    private StoredRecords writeUsersAndKeys() {
        database = emptyDatabase();
        String script = SqlScript.read(RequestTable.class, "/io/distlock/txn/request-h2.sql");
        SqlRecords.run(database, script);
        complete(request("user", "a", "tea").by(List.of(ALICE)));
        complete(request("user-without-issuer", "a", "tea").by(List.of(new Request.User("alice", null))));
        complete(request("unknown-user", "a", "tea").byUnknownUser());
        complete(request("object-key", new Order("a", 0, List.of()), "tea"));
        return SqlRecords.of(script, database, "distlock_txn_request");
    }

    /** Keeps the digests that {@link StoredRecords#form} hides, and drops the expiry. */
    private static List<String> rowsOf(StoredRecords records) {
        return records.about("INSERT INTO").lines().stream()
                .map(line -> line.substring(0, line.lastIndexOf(", '")))
                .toList();
    }

    private void assertRejected(String name, Object key, Object argument, String reason) {
        assertThatThrownBy(() -> claim(name, key, argument), name)
                .isInstanceOf(IdempotencyKeyReusedException.class)
                .hasMessageContaining(reason);
    }

    private void load(String release) {
        StoredRecords released = StoredRecords.released(1, "requests-" + release, this::write);
        database = emptyDatabase();
        SqlRecords.load(database, released);
    }

    private StoredRecords write() {
        String script = SqlScript.read(RequestTable.class, "/io/distlock/txn/request-h2.sql");
        SqlRecords.run(database, script);
        ARGUMENTS.forEach((name, argument) -> {
            complete(request(name, "a", argument.apply("tea")));
            var unused = claim(name, "failed", argument.apply("tea"));
        });
        complete(request("avro-key", avro("a"), "tea"));
        return SqlRecords.of(script, database, "distlock_txn_request");
    }

    private Optional<String> claim(String name, Object key, Object argument) {
        return claim(request(name, key, argument));
    }

    /** Commits a first call, and rolls back a rejected one. */
    private Optional<String> claim(Request request) {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            Optional<String> result = new RequestTable(connection).claim(request, CENTURY, TestTimeout.LIMIT, () -> {});
            connection.commit();
            return result;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private void complete(Request request) {
        try (Connection connection = database.getConnection()) {
            RequestTable table = new RequestTable(connection);
            assertThat(table.claim(request, CENTURY, TestTimeout.LIMIT, () -> {}))
                    .isEmpty();
            table.complete(request, RESULT, CENTURY);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static Request request(String name, Object key, Object argument) {
        return Request.of("shop", name, key, "alice", List.of(argument));
    }

    private static Utf8 avro(String text) {
        return new Utf8(text.getBytes(UTF_8));
    }

    /** Fills the caches of a value. */
    private static <T> T used(T value) {
        var unused = List.of(value.hashCode(), value.toString());
        return value;
    }

    private static DataSource emptyDatabase() {
        return DatabaseUrl.dataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    record Order(String item, int discount, List<String> notes) {}

    record GrownOrder(String item, int discount, List<String> notes, boolean express) {}

    record Event(CharSequence item, int retries) {}

    record Command(Movement movement) {}

    interface Movement {}

    record Deposit(String item) implements Movement {}

    record Withdrawal(String item) implements Movement {}
}
