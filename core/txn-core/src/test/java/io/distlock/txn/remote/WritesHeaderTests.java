package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.DatabaseWrites.Mode;
import io.distlock.txn.engine.DatabaseWrites.Summary;
import io.distlock.txn.engine.DatabaseWrites.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WritesHeaderTests {

    private static final CallContext CALL = call("AAECAwQFBgcICQoLDA0ODw");
    private static final Summary SUMMARY = new Summary(
            Mode.REJECT,
            List.of(new Write("a1", "order", "transaction 'a@b,c;d'", true), new Write("b2", "stock", "", false)),
            Optional.of("POST /caf\u00e9/{id} is rejected"));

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
                .mapToObj(number -> new Write("a1", "stock", "POST /items/" + number, false))
                .toList();
        String header = WritesHeader.RESPONSE.write(
                Clocks.KEYS, CALL, new Summary(Mode.WARN, writes, Optional.of("/".repeat(1000))));

        Summary read =
                WritesHeader.RESPONSE.read(Clocks.KEYS, CALL, List.of(header)).orElseThrow();

        assertThat(read.writes()).startsWith(writes.get(0)).hasSizeLessThan(writes.size());
        assertThat(read.rejection()).contains("/".repeat(341));
    }

    private static CallContext call(String nonce) {
        TransactionId id = new TransactionId("00000000000000a1", "00000000000000b2", 31);
        return new CallContext(id, "2", "stock", Instant.EPOCH, Duration.ofSeconds(30), nonce);
    }
}
