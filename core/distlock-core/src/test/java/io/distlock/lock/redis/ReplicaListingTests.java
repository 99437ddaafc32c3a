package io.distlock.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicaListingTests {

    @Test
    void offsetOfAnotherReplicationIdConfirmsNothing() {
        String info =
                "role:master\r\nslave0:ip=a,port=1,state=online,offset=%d\r\nmaster_replid:%s\r\nmaster_repl_offset:%d\r\n";
        ReplicaListing written = ReplicaListing.parse(info.formatted(5, "first", 10));

        assertThat(written.hasReplicated(written)).isFalse();
        assertThat(ReplicaListing.parse(info.formatted(10, "first", 20)).hasReplicated(written))
                .isTrue();
        assertThat(ReplicaListing.parse(info.formatted(10, "second", 20)).hasReplicated(written))
                .isFalse();
    }
}
