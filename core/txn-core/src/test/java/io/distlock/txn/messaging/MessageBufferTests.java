package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageBufferTests {

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void clusterTakesNoRoomFromMessages(int count) {
        MessageBuffer buffer = new MessageBuffer(
                new BranchId(TransactionId.parse("0123456789abcdef-0123456789abcdef-1f"), "1", "messages"), false);
        int valueLength = MessageLines.LENGTH_MAX / count
                - MessageLines.write(message(0, 0).withoutCluster()).length();

        for (int i = 0; i < count; i++) {
            buffer.add(MessageLine.of(message(i, valueLength)));
        }

        assertThatIllegalArgumentException().isThrownBy(() -> buffer.add(MessageLine.of(message(count, 0))));
        assertThat(buffer.drain().stream()
                        .mapToInt(line -> line.text().length())
                        .sum())
                .isEqualTo(MessageLines.LENGTH_MAX);
    }

    private static StoredMessage message(int number, int valueLength) {
        return new StoredMessage(
                "m" + number,
                "kafka",
                "template",
                "orders",
                Map.of("value", "x".repeat(valueLength), StoredMessage.CLUSTER, "blue"));
    }
}
