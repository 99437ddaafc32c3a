package io.distlock.txn.dubbo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Even a URL initializes Dubbo, so all other tests are in the module dubbo-tests. */
class AttachmentsTests {

    @Test
    void namesAreThoseThatReleasedInstancesUse() {
        assertThat(Attachments.CONTEXT).isEqualTo("distlock-dubbo-transaction");
        assertThat(Attachments.VOTE).isEqualTo("distlock-dubbo-branches");
        assertThat(Attachments.WRITES).isEqualTo("distlock-dubbo-writes");
    }

    @Test
    void takenValueIsNotPassedOn() {
        Map<String, Object> attachments = new HashMap<>(Map.of(Attachments.VOTE, "vote", "tenant", "a"));

        assertThat(Attachments.take(attachments, Attachments.VOTE)).containsExactly("vote");

        assertThat(attachments).containsOnlyKeys("tenant");
    }

    @Test
    void responseWithoutAttachmentsMayBeImmutable() {
        assertThat(Attachments.take(Map.of(), Attachments.VOTE)).isEmpty();
    }
}
