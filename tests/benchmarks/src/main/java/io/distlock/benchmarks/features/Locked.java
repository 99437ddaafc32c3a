package io.distlock.benchmarks.features;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockMode;
import io.distlock.lock.OptimisticConflictException;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

/** An annotated method for each mode. Thread-safe. */
class Locked {

    /** For stores that have no other mode. Thread-safe. */
    static class Exclusively {

        @DistributedLock(name = "exclusive", key = "#key")
        public void run(String key, Runnable section) {
            runLocked(section);
        }
    }

    @DistributedLock(name = "exclusive", key = "#key")
    public void exclusive(String key, Runnable section) {
        runLocked(section);
    }

    @DistributedLock(name = "several", keys = "#keys")
    public void several(List<String> keys, Runnable section) {
        runLocked(section);
    }

    @DistributedLock(name = "price", key = "#key", mode = LockMode.READ)
    public void read(String key, Runnable section) {
        runLocked(section);
    }

    @DistributedLock(name = "price", key = "#key", mode = LockMode.WRITE)
    public void write(String key, Runnable section) {
        runLocked(section);
    }

    @DistributedLock(name = "version", key = "#key", mode = LockMode.OPTIMISTIC)
    public void optimistic(String key, Runnable section) {
        section.run();
    }

    static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "item-" + i).toList();
    }

    /** Repeats an optimistic call that has used up its attempts, as its caller would have to. Only the success counts. */
    static void untilCommitted(Runnable call) {
        for (int failures = 0; ; failures++) {
            try {
                call.run();
                return;
            } catch (OptimisticConflictException conflict) {
                if (failures == 100) {
                    throw conflict;
                }
            }
        }
    }

    static void holding(Lock lock, Runnable section) {
        lock.lock();
        try {
            section.run();
        } finally {
            lock.unlock();
        }
    }

    private static void runLocked(Runnable section) {
        LockHandle.current().orElseThrow().requireValid();
        section.run();
    }
}
