package io.distlock.txn.autoconfigure.incoming;

import io.distlock.txn.autoconfigure.database.LocalXaBranches;
import io.distlock.txn.autoconfigure.manager.DistributedTransactionManager;
import java.util.Optional;
import java.util.function.Supplier;

/** What all incoming calls of an application share. Thread-safe. */
public record CallSupport(
        Supplier<DistributedTransactionManager> manager,
        Supplier<Optional<LocalXaBranches>> xa,
        BranchWatcher watcher,
        CallWarnings warnings,
        DependentCalls dependentCalls) {}
