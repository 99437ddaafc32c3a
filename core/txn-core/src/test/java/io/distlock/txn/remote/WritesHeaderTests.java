package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.TransactionId;
import io.distlock.txn.conflict.DatabaseWrites.Mode;
import io.distlock.txn.conflict.DatabaseWrites.Summary;
import io.distlock.txn.conflict.DatabaseWrites.Write;
import io.distlock.txn.conflict.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WritesHeaderTests {

    private static final CallContext CALL = call("AAECAwQFBgcICQoLDA0ODw");
    private static final Summary SUMMARY = new Summary(
            Mode.REJECT,
            List.of(
                    new Write("a1", "order", "transaction 'a@b,c;d'", true, Optional.of(Set.of("shop.Item", "f()"))),
                    new Write("b2", "stock", "", false, Optional.empty()),
                    new Write("c3", "stock", "", false, Optional.of(Set.of()))),
            Optional.of("POST /caf\u00e9/{id} is rejected"),
            List.of("POST /a,b in service 'stock'"),
            Optional.of(new Failure("stock", "POST /a,b@c", "Sold out\n%0A;")));

    @Test
    void summaryIsReadAsItWasWritten() {
        String header = WritesHeader.REQUEST.write(Clocks.KEYS, CALL, SUMMARY);

        assertThat(WritesHeader.REQUEST.read(Clocks.KEYS, CALL, List.of(header)))
                .contains(SUMMARY);
    }

    @Test
    void copiedOrChangedValueCountsAsAbsent() {
        String header = WritesHeader.REQUEST.write(Clocks.KEYS, CALL, SUMMARY);

        assertThat(WritesHeader.REQUEST.read(Clocks.KEYS, call("EBESExQVFhcYGRobHB0eHw"), List.of(header)))
                .isEmpty();
        assertThat(WritesHeader.RESPONSE.read(Clocks.KEYS, CALL, List.of(header)))
                .isEmpty();
        assertThat(WritesHeader.REQUEST.read(Clocks.KEYS, CALL, List.of(header.replace("m=reject", "m=ignore"))))
                .isEmpty();
    }

    @Test
    void longSummaryKeepsItsFirstWritesAndTheStartOfItsRejection() {
        List<Write> writes = IntStream.range(100, 200)
                .mapToObj(number -> new Write("a1", "stock", "POST /items/" + number, false, Optional.empty()))
                .toList();
        String header = WritesHeader.RESPONSE.write(
                Clocks.KEYS,
                CALL,
                new Summary(Mode.WARN, writes, Optional.of("/".repeat(1000)), List.of(), SUMMARY.failure()));

        Summary read =
                WritesHeader.RESPONSE.read(Clocks.KEYS, CALL, List.of(header)).orElseThrow();

        assertThat(read.writes()).startsWith(writes.get(0)).hasSizeLessThan(writes.size());
        assertThat(read.rejection()).contains("/".repeat(341));
    }

    @Test
    void longSummaryKeepsItsUndoneWork() {
        List<Write> writes = IntStream.range(100, 200)
                .mapToObj(number -> new Write("a1", "stock", "POST /items/" + number, false, Optional.empty()))
                .toList();
        List<String> undone = List.of("POST /items/100 in service 'stock'");
        String header = WritesHeader.RESPONSE.write(
                Clocks.KEYS, CALL, new Summary(Mode.WARN, writes, Optional.empty(), undone, Optional.empty()));

        assertThat(WritesHeader.RESPONSE.read(Clocks.KEYS, CALL, List.of(header)))
                .map(Summary::undone)
                .contains(undone);
    }

    @Test
    void longCauseAndRejectionKeepTheirProblemId() {
        String tag = CallProblem.MISSING_WRITE.tag();
        String text = "/".repeat(1000) + " " + tag;
        Summary summary = new Summary(
                Mode.WARN, List.of(), Optional.of(text), List.of(), Optional.of(new Failure("stock", "POST /", text)));

        String header = WritesHeader.RESPONSE.write(Clocks.KEYS, CALL, summary);

        Summary read =
                WritesHeader.RESPONSE.read(Clocks.KEYS, CALL, List.of(header)).orElseThrow();
        assertThat(read.rejection().orElseThrow()).endsWith("/ " + tag);
        assertThat(read.failure().orElseThrow().cause()).endsWith("/ " + tag);
    }

    @Test
    void namesNeverDisplaceAWrite() {
        List<Write> writes = IntStream.range(0, 40)
                .mapToObj(number ->
                        new Write("a1", "stock", "POST /" + number, false, Optional.of(Set.of("t".repeat(60)))))
                .toList();

        List<Write> read = transfer(writes);

        assertThat(read).hasSameSizeAs(writes).startsWith(writes.get(0));
        assertThat(read.get(39).names()).isEmpty();
    }

    @Test
    void namesOfOneHandlerAreMergedAndUnknownOnesPrevail() {
        Write item = new Write("a1", "stock", "POST /", false, Optional.of(Set.of("item")));
        Write cart = new Write("a1", "stock", "POST /", false, Optional.of(Set.of("cart")));
        Write unknown = new Write("a1", "stock", "POST /", false, Optional.empty());

        assertThat(transfer(List.of(item, cart)).get(0).names()).contains(Set.of("item", "cart"));
        assertThat(transfer(List.of(item, unknown, cart))).containsExactly(unknown);
    }

    /** A release that knows no operations reads the names, and drops the other entry. */
    @Test
    void operationsTravelApartFromTheNames() {
        Write write = new Write(
                "a1", "stock", "", false, Optional.of(new TreeSet<>(Set.of("a", "a/insert", "b/delete", "f()"))));
        Summary summary = new Summary(Mode.WARN, List.of(write), Optional.empty(), List.of(), Optional.empty());

        assertThat(WritesHeader.REQUEST.write(Clocks.KEYS, CALL, summary))
                .contains(",@@@Ta+b+f%28%29,@@@Oa+a%2Finsert+b%2Fdelete+f%28%29;");
        assertThat(transfer(List.of(write))).containsExactly(write);
    }

    @Test
    void operationsNeverDisplaceNames() {
        Set<String> inserted =
                IntStream.range(100, 550).mapToObj(number -> number + "/insert").collect(Collectors.toSet());

        List<Write> read = transfer(List.of(new Write("a1", "stock", "", false, Optional.of(inserted))));

        assertThat(read.get(0).names().orElseThrow()).hasSameSizeAs(inserted).contains("100");
    }

    /** That release requires four fields per entry, and writes the last one back as C or E. */
    @Test
    void valueThatAnEarlierReleasePassedOnKeepsItsWritesWithoutNames() {
        String entries = WritesHeader.REQUEST.write(Clocks.KEYS, CALL, SUMMARY).replaceAll(".*;w=([^;]*);.*", "$1");
        assertThat(entries.split(",", -1)).allMatch(entry -> entry.split("@", -1).length == 4);
        String relayed = SignedHeader.WRITES.write(
                Clocks.KEYS,
                "n=" + CALL.nonce() + ";m=reject;w=" + entries.replaceAll("@[^@,C][^@,]*(?=,|$)", "@E"),
                "REQUEST");

        List<Write> read = WritesHeader.REQUEST
                .read(Clocks.KEYS, CALL, List.of(relayed))
                .orElseThrow()
                .writes();

        assertThat(read)
                .allMatch(write -> write.names().isEmpty())
                .extracting(Write::byCaller)
                .containsExactly(true, false, false);
    }

    private static List<Write> transfer(List<Write> writes) {
        String header = WritesHeader.REQUEST.write(
                Clocks.KEYS, CALL, new Summary(Mode.WARN, writes, Optional.empty(), List.of(), Optional.empty()));
        return WritesHeader.REQUEST
                .read(Clocks.KEYS, CALL, List.of(header))
                .orElseThrow()
                .writes();
    }

    private static CallContext call(String nonce) {
        TransactionId id = new TransactionId("00000000000000a1", "00000000000000b2", 31);
        return new CallContext(id, "2", "stock", Instant.EPOCH, Duration.ofSeconds(30), nonce);
    }
}
