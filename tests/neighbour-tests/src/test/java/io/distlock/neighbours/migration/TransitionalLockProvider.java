package io.distlock.neighbours.migration;

import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;

/** The provider that {@code docs/locks/migrating.md} shows for the first release of a migration from ShedLock. */
record TransitionalLockProvider(LockProvider first, LockProvider second) implements LockProvider {

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        return first.lock(configuration).flatMap(held -> addSecond(held, configuration));
    }

    private Optional<SimpleLock> addSecond(SimpleLock held, LockConfiguration configuration) {
        Optional<SimpleLock> next = Optional.empty();
        try {
            next = second.lock(configuration);
        } finally {
            if (next.isEmpty()) {
                held.unlock(); // the second lock is busy, or its store failed
            }
        }
        return next.map(other -> () -> {
            try {
                other.unlock();
            } finally {
                held.unlock();
            }
        });
    }
}
