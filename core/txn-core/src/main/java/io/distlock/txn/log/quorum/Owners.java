package io.distlock.txn.log.quorum;

import io.distlock.txn.log.BatchedRequests;
import io.distlock.txn.spi.Owner;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the incarnations and tells which of them live. Thread-safe. */
final class Owners {

    private static final Logger log = LoggerFactory.getLogger(Owners.class);

    /** How many registers are read at the same time. */
    private static final int BATCH_MAX = 32;

    private final Directory directory;
    private final OwnerRegisters registers;
    private final SilentOwnerDetector silentOwners = new SilentOwnerDetector();
    private final LongSupplier nanoTime;
    private final Predicate<String> isOwn;

    /** Fenced owners that had decisions. They can stay listed for weeks, and are not read again. */
    private final Set<String> former = ConcurrentHashMap.newKeySet();

    Owners(Directory directory, OwnerRegisters registers, LongSupplier nanoTime, Predicate<String> isOwn) {
        this.directory = directory;
        this.registers = registers;
        this.nanoTime = nanoTime;
        this.isOwn = isOwn;
    }

    /** Those that are gone come first. One that has been silent for a lease is fenced before it is called gone. */
    CompletionStage<List<Owner>> list(int limit) {
        return directory
                .list()
                .thenCompose(listed -> {
                    silentOwners.retain(listed.stream().map(Owner::incarnation).toList());
                    former.retainAll(listed.stream().map(Owner::incarnation).collect(Collectors.toSet()));
                    return new BatchedRequests(BATCH_MAX).present(listed, this::look);
                })
                .thenApply(found -> found.stream()
                        .sorted(Comparator.comparing(Owner::alive))
                        .limit(limit)
                        .toList());
    }

    private CompletionStage<Optional<Owner>> look(Owner owner) {
        String id = owner.incarnation();
        if (former.contains(id)) {
            return CompletableFuture.completedStage(Optional.of(seen(owner, false)));
        }
        long asked = nanoTime.getAsLong();
        return registers.read(id).thenCompose(found -> {
            if (found.isEmpty()) {
                return directory.remove(id).thenApply(done -> Optional.<Owner>empty());
            }
            OwnerState state = found.get();
            if (state.fenced() && !state.lines().isEmpty()) {
                former.add(id);
            }
            boolean silent = silentOwners.isSilent(id, state, asked, nanoTime.getAsLong());
            return state.fenced() || !silent || isOwn.test(id)
                    ? CompletableFuture.completedStage(Optional.of(seen(owner, !state.fenced())))
                    : fence(owner, state);
        });
    }

    private CompletionStage<Optional<Owner>> fence(Owner owner, OwnerState state) {
        return registers
                .run(owner.incarnation(), RegisterUpdates.fenceAt(state.beat()))
                .thenApply(fenced -> {
                    if (fenced) {
                        log.info(
                                "Incarnation {} of '{}' is fenced: no heartbeat within its lease of {} ms",
                                owner.incarnation(),
                                owner.description(),
                                state.leaseMillis());
                    }
                    return Optional.of(seen(owner, !fenced));
                });
    }

    private static Owner seen(Owner listed, boolean alive) {
        return new Owner(listed.incarnation(), alive, listed.description(), listed.since());
    }
}
