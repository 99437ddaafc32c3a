package io.distlock.txn.tcc.codec;

import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import java.util.List;

/** Reports the argument values of one participant that do not reach confirm and cancel. */
public record ArgumentWarnings(String participant, Problems problems) {

    private static final int PATHS_LENGTH_MAX = 500;

    /** Throws if the try is rejected. */
    public void changed(String path) {
        problems.report(TccProblem.ARGUMENT_CHANGED, participant, Printable.of(path, PATHS_LENGTH_MAX));
    }

    /** Never throws, because the outcome has been decided. */
    void removed(BranchId branch, List<String> paths) {
        problems.report(TccProblem.FIELD_REMOVED, branch, Printable.of(paths.toString(), PATHS_LENGTH_MAX));
    }
}
