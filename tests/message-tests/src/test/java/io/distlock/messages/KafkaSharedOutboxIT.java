package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.MessageProblem;
import java.util.List;
import org.junit.jupiter.api.Test;

class KafkaSharedOutboxIT extends SharedOutboxContract {

    @Override
    TestBroker startBroker(String cluster) {
        return new TestKafka();
    }

    @Test
    void messagesWaitForAnInstanceOfTheirCluster() {
        List.of(first, second).forEach(broker -> broker.declare("copied"));
        List<String> sent = store("copied");

        runUntil(
                () -> storedRows().findAny().isEmpty()
                        || storedRows().anyMatch(row -> row.contains(MessageProblem.OTHER_CLUSTER.tag())),
                second);
        deliverThrough(first);

        assertThat(second.received("copied")).isEmpty();
        assertThat(first.received("copied")).extracting(TestBroker.Received::id).containsAll(sent);
    }

    @Test
    void migrationCanBeAccepted() {
        second.declare("migrated");
        List<String> sent = store("migrated");

        deliverThrough(second, "--distlock.diagnostics.warn=messages.other-cluster");

        assertThat(second.received("migrated"))
                .extracting(TestBroker.Received::id)
                .containsAll(sent);
    }
}
