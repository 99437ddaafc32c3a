package io.distlock.txn.tcc;

import io.distlock.diagnostics.BoundedMap;
import io.distlock.txn.BranchId;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Branches whose tries ran in this process, as long as they have not ended here. Forgets the oldest where there are too many, since
 * others may end them. Thread-safe.
 */
final class TriedHere {

    private static final int SIZE_MAX = 10_000;
    private static final int ARGUMENTS_LENGTH_MAX = 1024;

    private final @Nullable ListedDatabases databases;
    private final Map<BranchId, Tried> branches = new BoundedMap<>(SIZE_MAX); // guarded by itself

    /**
     * What is known of a branch.
     *
     * @param database key of the one in which its try works, empty if there is only one
     * @param isPrepared whether the try has succeeded, so that there is a row
     * @param arguments as recorded in the row; null if they have to be read from it
     */
    record Tried(String database, boolean isPrepared, @Nullable String arguments) {}

    /** @param databases null if there is one database */
    TriedHere(@Nullable ListedDatabases databases) {
        this.databases = databases;
    }

    /** Returns the key of the try's database; empty if there is only one, or if the key is not listed. */
    Optional<String> begins(BranchId branch) {
        Tried tried = new Tried(databases == null ? "" : databases.current(), false, null);
        synchronized (branches) {
            branches.put(branch, tried);
        }
        return Optional.ofNullable(tried.database()).filter(key -> databases != null && databases.isListed(key));
    }

    void isPrepared(BranchId branch, String arguments) {
        String kept = arguments.length() <= ARGUMENTS_LENGTH_MAX ? arguments : null;
        synchronized (branches) {
            branches.computeIfPresent(branch, (same, tried) -> new Tried(tried.database(), true, kept));
        }
    }

    Optional<Tried> find(BranchId branch) {
        synchronized (branches) {
            return Optional.ofNullable(branches.get(branch));
        }
    }

    /** Returns the arguments at most once, so that a retry reads the row. */
    Optional<String> takeArguments(BranchId branch) {
        synchronized (branches) {
            Tried tried = branches.get(branch);
            if (tried == null) {
                return Optional.empty();
            }
            branches.put(branch, new Tried(tried.database(), tried.isPrepared(), null));
            return Optional.ofNullable(tried.arguments());
        }
    }

    void ended(BranchId branch) {
        synchronized (branches) {
            branches.remove(branch);
        }
    }
}
