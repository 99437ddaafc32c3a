package io.distlock.txn.autoconfigure.incoming;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.InDoubtBranch;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Lists the prepared branches of one participant, one listing at a time. A running listing may be older than a request, so all requests
 * that arrive meanwhile share the next one. Thread-safe: guarded by itself, and no call is made under that lock.
 */
final class PreparedListing {

    private static final Logger log = LoggerFactory.getLogger(PreparedListing.class);

    private final BranchCalls participants;
    private final String participant;
    private final Backoff backoff;
    private boolean running;
    private @Nullable CompletableFuture<Predicate<BranchId>> next;

    PreparedListing(BranchCalls participants, String participant, Backoff backoff) {
        this.participants = participants;
        this.participant = participant;
        this.backoff = backoff;
    }

    /** As {@link #request}, but lists nothing during the pause after a failure. */
    CompletableFuture<Predicate<BranchId>> poll() {
        return backoff.isPausing() ? CompletableFuture.completedFuture(branch -> true) : request();
    }

    /** Returns which branches may be prepared, by a listing that begins after this call: all of them if it fails. */
    CompletableFuture<Predicate<BranchId>> request() {
        synchronized (this) {
            if (running) {
                if (next == null) {
                    next = new CompletableFuture<>();
                }
                return next;
            }
            running = true;
        }
        CompletableFuture<Predicate<BranchId>> result = new CompletableFuture<>();
        list(result);
        return result;
    }

    private void list(CompletableFuture<Predicate<BranchId>> result) {
        var unused = participants
                .inDoubt(participant, BranchesBelow.LOOKED_AT_MAX)
                .handle((listed, failure) -> failure == null ? succeeded(listed) : failed(failure))
                .thenAccept(prepared -> {
                    result.complete(prepared);
                    listNext();
                });
    }

    private void listNext() {
        CompletableFuture<Predicate<BranchId>> waiting;
        synchronized (this) {
            waiting = next;
            next = null;
            running = waiting != null;
        }
        if (waiting != null) {
            list(waiting);
        }
    }

    private Predicate<BranchId> succeeded(List<InDoubtBranch> listed) {
        backoff.succeeded();
        Set<BranchId> prepared = listed.stream().map(InDoubtBranch::branch).collect(Collectors.toSet());
        return listed.size() >= BranchesBelow.LOOKED_AT_MAX ? branch -> true : prepared::contains;
    }

    private Predicate<BranchId> failed(Throwable failure) {
        if (backoff.failed()) {
            log.warn(
                    "Cannot list the prepared branches of '{}'. The callbacks and locks of incoming calls wait until it responds: {}",
                    participant,
                    NestedExceptionUtils.getMostSpecificCause(failure).toString());
        }
        log.debug("Listing the prepared branches of '{}' failed", participant, failure);
        return branch -> true;
    }
}
