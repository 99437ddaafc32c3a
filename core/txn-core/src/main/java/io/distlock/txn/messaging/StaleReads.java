package io.distlock.txn.messaging;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Warns if the relay does not read its own writes, as from a replica that is not marked read-only. Confined to the relay's thread. */
final class StaleReads {

    private final RelayWarnings warnings;
    private Set<MessageStore.RowKey> lastDeleted = Set.of();
    private long lastRevision;

    StaleReads(LongSupplier nanoTime) {
        this.warnings = new RelayWarnings(nanoTime);
    }

    void deleted(List<MessageStore.RowKey> rows) {
        if (!rows.isEmpty()) {
            lastDeleted = new HashSet<>(rows);
        }
    }

    void loaded(List<MessageStore.Row> rows) {
        if (rows.stream().anyMatch(row -> lastDeleted.contains(row.key()))) {
            warn();
        }
    }

    /** Forgets the last deletion, which has no effect if the lease has ended. */
    void leaseLost() {
        lastDeleted = Set.of();
    }

    void wroteRoster(long revision) {
        lastRevision = revision;
    }

    void readRoster(long revision) {
        if (revision < lastRevision) {
            warn();
        }
    }

    private void warn() {
        warnings.warn(
                "The database has returned an outdated state of the messages, which can repeat, reorder and delay them. Unless it"
                        + " has just failed over, a proxy sends queries to a replica: name a pool that connects only to the primary in"
                        + " distlock.txn.messages.data-source");
    }
}
