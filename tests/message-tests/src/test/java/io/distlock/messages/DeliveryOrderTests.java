package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.messaging.TransactionalMessages;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checker of the crash tests catches each violation. The first letter of a message id is the body. */
class DeliveryOrderTests {

    @Test
    void redeliveriesAreAllowed() {
        assertThat(violations("a b a b c c")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "a c, MISSING",
        "a x b c, NOT_COMMITTED",
        "b a b c, REORDERED",
        "a b c b, STALE_LAST_MESSAGE",
        "a a2 b c, CHANGED_ID"
    })
    void violationIsFound(String ids, DeliveryOrder.Violation violation) {
        assertThat(violations(ids)).containsExactly(violation);
    }

    private static List<DeliveryOrder.Violation> violations(String ids) {
        List<TestBroker.Received> received = Stream.of(ids.split(" ", -1))
                .map(id -> new TestBroker.Received(
                        "key", id.substring(0, 1), Map.of(TransactionalMessages.MESSAGE_ID_HEADER, id)))
                .toList();
        return new DeliveryOrder(Map.of("key", List.of("a", "b", "c")), received)
                .findings().stream().map(DeliveryOrder.Finding::violation).toList();
    }
}
