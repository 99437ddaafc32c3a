package io.distlock.lock.interceptor.session;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One acquisition of a lock as a session sees it. Its times are those of the session's clock. Confined to one thread. */
final class Holding {

    private final BooleanSupplier isHeld;
    private final Containers containers;
    private final long acquiredAt;
    private final @Nullable Object outdatedIn;
    private long comparedSince;
    private Set<EarlierEntity> arguments = new LinkedHashSet<>();
    private Set<Object> refilled = Set.of();

    /** @param outdatedIn the transaction whose snapshot a refresh must not use, because it can be older than the entities */
    Holding(BooleanSupplier isHeld, Containers containers, long acquiredAt, @Nullable Object outdatedIn) {
        this.isHeld = isHeld;
        this.containers = containers;
        this.acquiredAt = acquiredAt;
        this.outdatedIn = outdatedIn;
        this.comparedSince = acquiredAt;
    }

    boolean isHeld() {
        return isHeld.getAsBoolean();
    }

    Containers containers() {
        return containers;
    }

    boolean canRefresh(SnapshotReads snapshot) {
        return outdatedIn == null || !outdatedIn.equals(snapshot.transaction());
    }

    /** Whether an entity that the application loaded at that time is an earlier one. */
    boolean follows(long loadedAt) {
        return loadedAt < acquiredAt;
    }

    /** Whether a comparison with the database at that time still counts. */
    boolean accepts(long comparedAt) {
        return comparedAt >= comparedSince;
    }

    boolean isBackedUp() {
        return comparedSince > acquiredAt;
    }

    /** The entities that were passed to locked methods before the advisory lock. */
    Set<EarlierEntity> arguments() {
        return arguments;
    }

    /** Returns whether the collection has not been refilled under this lock yet. */
    boolean beginRefill(Object collection) {
        refilled = refilled.isEmpty() ? Collections.newSetFromMap(new IdentityHashMap<>()) : refilled;
        return refilled.add(collection);
    }

    /** Discards all comparisons, and returns the arguments. */
    Set<EarlierEntity> backUp(long now) {
        Set<EarlierEntity> given = arguments;
        arguments = Set.of();
        refilled = Set.of();
        comparedSince = now;
        return given;
    }
}
