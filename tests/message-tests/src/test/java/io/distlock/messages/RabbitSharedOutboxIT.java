package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.MessageProblem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;

class RabbitSharedOutboxIT extends SharedOutboxContract {

    @Override
    TestBroker startBroker(String cluster) {
        return new TestRabbit(cluster);
    }

    @Test
    void anotherClusterNameIsReported(CapturedOutput output) {
        second.declare("renamed");
        List<String> sent = store("renamed");

        deliverThrough(second);

        assertThat(second.received("renamed"))
                .extracting(TestBroker.Received::id)
                .containsAll(sent);
        assertThat(output).containsOnlyOnce(MessageProblem.OTHER_CLUSTER_NAME.tag());
    }
}
