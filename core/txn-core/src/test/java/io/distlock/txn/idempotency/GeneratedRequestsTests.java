package io.distlock.txn.idempotency;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.Field;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.Value;
import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.tcc.codec.ArgumentSnapshot;
import io.distlock.txn.tcc.codec.Digest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericData;
import org.apache.avro.util.Utf8;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys and arguments of Avro and Protocol Buffers, whose fields include caches. */
class GeneratedRequestsTests {

    private static final Duration LONG = Duration.ofHours(1);
    private static final String RESULT = "{\"version\":1,\"arguments\":[1]}";

    /** Digests that include the caches, for the key {@code text("a")} and the argument {@code new Event(text("tea"))}. */
    private static final String RELEASED_ID = "33c23ac36c547cddbcc3a69142a023482420503355faa6329cec26c66fce1995";

    private static final String RELEASED_FINGERPRINT =
            "2526ac1e720901035aa4907a4469817b96264a8266c98e02874e1853df91deca";

    private final Connection connection = DriverManager.getConnection("jdbc:h2:mem:");
    private final RequestTable table = new RequestTable(connection);

    record Event(CharSequence item) {}

    record Envelope(Message body) {}

    record Counted(AtomicInteger reads) {

        @JsonValue
        String read() {
            reads.incrementAndGet();
            return "tea";
        }
    }

    GeneratedRequestsTests() throws SQLException {
        table.create();
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    static Stream<Function<String, Object>> values() {
        return Stream.of(
                GeneratedRequestsTests::text,
                item -> new Event(text(item)),
                GeneratedRequestsTests::genericRecord,
                StringValue::of,
                item -> new Envelope(StringValue.of(item)),
                item -> BytesValue.of(ByteString.copyFromUtf8(item)),
                item -> Field.newBuilder().setKindValue(item.length()).build(),
                item -> struct(item));
    }

    @ParameterizedTest
    @MethodSource("values")
    void keyCountsByItsContent(Function<String, Object> value) throws SQLException {
        assertThat(runs(used(value.apply("tea")), 1)).isTrue();

        assertThat(runs(value.apply("tea"), 1)).isFalse();
        assertThat(runs(value.apply("coffee"), 1)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("values")
    void argumentCountsByItsContent(Function<String, Object> value) throws SQLException {
        assertThat(runs("a", used(value.apply("tea")))).isTrue();

        assertThat(runs("a", value.apply("tea"))).isFalse();
        assertThatThrownBy(() -> runs("a", value.apply("coffee"))).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @ParameterizedTest
    @MethodSource("values")
    void fillingACacheIsNoChange(Function<String, Object> value) {
        Object argument = value.apply("tea");
        ArgumentSnapshot before = ArgumentSnapshot.of(List.of(argument));

        var unused = used(argument);

        assertThat(before.changedBesides(null)).isEmpty();
    }

    @Test
    void orderOfAMapAndClassOfATextDoNotCount() throws SQLException {
        assertThat(runs("a", List.of(struct("x", "y"), new Event("tea")))).isTrue();

        assertThat(runs(
                        text("a"),
                        List.of(struct("y", "x"), new Event(text("teapot").setByteLength(3)))))
                .isFalse();
    }

    @Test
    void typeOfAMessageCounts() throws SQLException {
        assertThat(runs("a", new Envelope(Int32Value.of(1)))).isTrue();

        assertThatThrownBy(() -> runs("a", new Envelope(UInt32Value.of(1))))
                .isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void releasedRecordIsReplayedEachTime() throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO distlock_txn_request VALUES (?, 'ship', ?, ?, '2101-01-01 00:00:00')")) {
            insert.setString(1, RELEASED_ID);
            insert.setString(2, RELEASED_FINGERPRINT);
            insert.setString(3, RESULT);
            insert.executeUpdate();
        }

        assertThat(runs(text("a"), new Event(text("tea")))).isFalse();
        assertThat(runs(text("a"), new Event(text("tea")))).isFalse();
    }

    /** The last release looks this ID up first, and compares this fingerprint with the column. */
    @Test
    void callIsStoredOnceByItsContent() throws SQLException {
        assertThat(runs(text("a"), new Event(text("tea")))).isTrue();
        table.purge(10, LONG);

        try (PreparedStatement select =
                        connection.prepareStatement("SELECT id, fingerprint, result FROM distlock_txn_request");
                ResultSet row = select.executeQuery()) {
            assertThat(row.next()).isTrue();
            assertThat(List.of(row.getString(1), row.getString(2), row.getString(3)))
                    .containsExactly(
                            "77abab2d3f9fcd8b361fd102348113a6da8121255fcdb6189e2b3ffad0b43926",
                            "dbc0c0e2c7d9db69d2ca39de680d32d0b6e4c2932e444958658004d1eb3332c4",
                            "{\"version\":1,\"arguments\":[1],\"user\":\"\"}");
            assertThat(row.next()).isFalse();
        }
        assertThat(runs(text("a"), new Event(text("tea")))).isFalse();
    }

    @Test
    void keysWhoseFieldsAreTheSameStayApart() throws SQLException {
        assertThat(runs(Int32Value.of(1), "tea")).isTrue();

        assertThat(runs(UInt32Value.of(1), "tea")).isTrue();
    }

    @Test
    void argumentIsHashedOnceUnlessTheFingerprintDiffers() throws SQLException {
        AtomicInteger reads = new AtomicInteger();

        assertThat(runs("a", new Counted(reads))).isTrue();
        assertThat(runs("a", new Counted(reads))).isFalse();

        assertThat(reads).hasValue(2);
    }

    @Test
    void callLeavesTheReleasedDigestOfItsArgumentAlone() throws Exception {
        byte[] wire = StringValue.of("tea").toByteArray();
        Object argument = List.of(text("tea"), StringValue.parseFrom(wire), OneofDescriptorProto.parseFrom(wire));
        String before = Digest.of("", argument);

        assertThat(runs("a", argument)).isTrue();

        assertThat(Digest.of("", argument)).isEqualTo(before);
    }

    private boolean runs(Object key, Object argument) throws SQLException {
        Request request = Request.of("shop", "ship", key, null, List.of(argument));
        boolean isFirst = table.claim(request, LONG, LONG, () -> {}).isEmpty();
        if (isFirst) {
            table.complete(request, RESULT, LONG);
        }
        return isFirst;
    }

    private static Object used(Object value) {
        var unused = List.of(value.hashCode(), value.toString());
        return value;
    }

    /** As a decoder creates it. */
    private static Utf8 text(String text) {
        return new Utf8(text.getBytes(UTF_8));
    }

    private static Object genericRecord(String item) {
        GenericData.Record event = new GenericData.Record(
                SchemaBuilder.record("Event").fields().requiredString("item").endRecord());
        event.put("item", text(item));
        return event;
    }

    private static Struct struct(String... names) {
        Struct.Builder struct = Struct.newBuilder();
        Arrays.stream(names)
                .forEach(name -> struct.putFields(
                        name, Value.newBuilder().setStringValue(name).build()));
        return struct.build();
    }
}
