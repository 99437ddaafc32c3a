package io.distlock.lock.interceptor.database;

import io.distlock.lock.LockKey;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the advisory locks of a distributed transaction in one database, where all its local transactions share a database transaction. A
 * lock keeps its place after a rollback, which may or may not have released it. Confined to one thread at a time.
 */
final class BranchQuota {

    private final Set<Name> names = new HashSet<>();

    boolean hasRoomFor(int count) {
        return names.size() + count <= AdvisoryLocks.KEYS_MAX;
    }

    /** Gives the lock a place if there is room, and returns whether it has one. */
    boolean admit(@Nullable String schema, LockKey key) {
        Name name = new Name(schema, key.id());
        return names.contains(name) || (hasRoomFor(1) && names.add(name));
    }

    /** A key has another advisory lock in each schema. */
    private record Name(@Nullable String schema, String key) {}
}
