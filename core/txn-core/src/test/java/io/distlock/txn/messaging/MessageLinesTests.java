package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageLinesTests {

    @Test
    void opensFormatOne() {
        String stored =
                """
                {"version":1,"lane":"kafka/0badcafe/2","attempts":3,"lastError":"timeout"}
                {"id":"m1","broker":"kafka","template":"kafkaTemplate","destination":"orders","fields":{"key":"Nw=="}}
                """;

        assertThat(MessageLines.head(stored)).isEqualTo(new MessageLines.Head(3, "timeout"));
        assertThat(MessageLines.messages(stored))
                .containsExactly(new StoredMessage("m1", "kafka", "kafkaTemplate", "orders", Map.of("key", "Nw==")));
    }

    @Test
    void anyTextSurvives() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 300; round++) {
            StoredMessage message = new StoredMessage(
                    text(random, 9), "rabbit", text(random, 9), text(random, 9), Map.of("key", text(random, 99)));

            String stored = MessageLines.write(message);

            assertThat(MessageLines.message(stored)).isEqualTo(message);
            assertThat(stored).matches("\\p{ASCII}*").hasLineCount(1);
        }
    }

    @Test
    void newerVersionIsNotGuessed() {
        assertThatIllegalStateException()
                .isThrownBy(() -> MessageLines.messages("{\"version\":2}\n"))
                .withMessageContaining("finish the upgrade");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{", "{\"version\":1}", "{\"version\":\"x\"}"})
    void damagedContentIsReported(String stored) {
        assertThatIllegalStateException().isThrownBy(() -> MessageLines.messages(stored));
    }

    /** Includes line breaks, control characters and lone surrogates. */
    private static String text(SplittableRandom random, int lengthMax) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(lengthMax); left > 0; left--) {
            text.append((char) random.nextInt(random.nextBoolean() ? 0x80 : 0x10000));
        }
        return text.toString();
    }
}
