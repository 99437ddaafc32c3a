package io.distlock.txn.autoconfigure.incoming;

import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.conflict.DatabaseWrites;

/** How this service treats calls that cannot see writes on which they may depend. */
public record DependentCalls(String service, Problems problems) implements DatabaseWrites.Policy {

    @Override
    public boolean rejects() {
        return problems.actionOf(CallProblem.DEPENDENT) == Action.REJECT;
    }
}
