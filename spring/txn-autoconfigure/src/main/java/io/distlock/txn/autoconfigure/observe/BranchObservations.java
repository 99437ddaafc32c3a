package io.distlock.txn.autoconfigure.observe;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.UnconfirmedException;
import io.distlock.txn.tcc.CompensationDeferredException;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Observes calls to branches as {@code distlock.transaction.branch}, inside of their transaction where it is of this process.
 * Thread-safe.
 */
record BranchObservations(
        ObservationRegistry registry, String log, Function<TransactionId, @Nullable Observation> transactions) {

    <T> T observe(BranchId branch, String phase, Callable<T> call) throws Exception {
        Observation observation = start(branch, phase);
        try (Observation.Scope scope = observation.openScope()) {
            return call.call();
        } catch (CompensationDeferredException | UnconfirmedException expected) {
            throw expected; // part of every ordered rollback, or normal after a crash
        } catch (Exception e) {
            observation.error(e);
            throw e;
        } finally {
            observation.stop();
        }
    }

    /** For a transaction of another process the parent is what the thread works for, as a rule the order of that process. */
    private Observation start(BranchId branch, String phase) {
        Observation transaction = transactions.apply(branch.transaction());
        if (transaction == null) {
            return create(branch, phase).start();
        }
        // a tracer takes the span of the thread for the parent, whatever the observation names
        try (Observation.Scope scope = transaction.openScope()) {
            return create(branch, phase).start();
        }
    }

    private Observation create(BranchId branch, String phase) {
        return Observation.createNotStarted("distlock.transaction.branch", registry)
                .contextualName(phase + " " + branch.participant())
                .lowCardinalityKeyValue("participant", branch.participant())
                .lowCardinalityKeyValue("log", log)
                .lowCardinalityKeyValue("phase", phase)
                .highCardinalityKeyValue("branch", branch.toString());
    }
}
