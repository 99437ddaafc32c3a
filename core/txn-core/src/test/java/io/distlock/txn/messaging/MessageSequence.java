package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Simulated messages that should reach the broker in the order of their commits. Not thread-safe. */
final class MessageSequence {

    private final List<Long> committed = new ArrayList<>();
    private final Set<Long> arrived = new HashSet<>();

    void commit(long id) {
        committed.add(id);
    }

    /** Records an arrival, and returns the earlier messages that it overtakes. */
    List<Long> arrive(long id) {
        assertThat(committed).as("committed messages").contains(id);
        arrived.add(id);
        return missing().stream()
                .takeWhile(other -> committed.indexOf(other) < committed.indexOf(id))
                .toList();
    }

    List<Long> missing() {
        return committed.stream().filter(id -> !arrived.contains(id)).toList();
    }

    /** Returns zero before the first commit. */
    long lastCommitted() {
        return committed.isEmpty() ? 0 : committed.get(committed.size() - 1);
    }
}
