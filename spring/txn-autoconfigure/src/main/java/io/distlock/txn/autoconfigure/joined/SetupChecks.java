package io.distlock.txn.autoconfigure.joined;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs the checks of pools, transaction managers and libraries. Without a list of services, the application may only send messages or use
 * {@code @Idempotent}, so they wait for the first distributed transaction. Thread-safe.
 */
final class SetupChecks {

    private final boolean runsAtOnce;
    private final List<Runnable> pending = new CopyOnWriteArrayList<>();

    SetupChecks(boolean runsAtOnce) {
        this.runsAtOnce = runsAtOnce;
    }

    /** @param check throws to reject the setup, and can run more than once */
    void add(Runnable check) {
        if (runsAtOnce) {
            check.run();
        } else {
            pending.add(check);
        }
    }

    /** A check that fails stays pending, and so rejects every transaction. */
    void runPending() {
        for (Runnable check : List.copyOf(pending)) {
            check.run();
            pending.remove(check);
        }
    }
}
