package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the methods of a participant run in the states of its branches' rows in which they may. Thread-safe. */
interface BranchFence {

    /**
     * Runs a try; the branch is prepared when this returns.
     *
     * @param cancel undoes the try, in case that the branch is rolled back while the try runs
     * @throws TryRefusedException if the branch was rolled back, or the deadline passed
     */
    Returned attempt(Attempt attempt, Callable<Returned> work, Ending cancel) throws Exception;

    /** Ends a prepared branch; calls nothing if it was confirmed before. */
    void confirm(BranchId branch, Ending confirm) throws Exception;

    /**
     * Ends a branch; calls nothing if there is nothing to cancel.
     *
     * @param isKnown whether its try has surely succeeded: a database without its row is the wrong one then
     */
    void cancel(BranchId branch, boolean isKnown, Ending cancel) throws Exception;

    /**
     * One run of a try.
     *
     * @param arguments what a later confirm or cancel gets
     * @param left until the deadline of the transaction
     * @param guard runs in the local transaction that records the try, before the method
     * @param isRetry whether an earlier run in this branch has failed
     */
    record Attempt(BranchId branch, String arguments, Supplier<Duration> left, Guard guard, boolean isRetry) {}

    /** A condition of a change to a row. It runs in the same local transaction, and throws to prevent the change. */
    @FunctionalInterface
    interface Guard {

        Guard NONE = connection -> {};

        void check(Connection connection) throws SQLException;
    }

    /**
     * What a try has returned.
     *
     * @param arguments what the row holds from now on: the recorded arguments, with the result if the cancel takes it
     */
    record Returned(@Nullable Object result, String arguments) {}

    /** The participant's confirm or cancel. */
    @FunctionalInterface
    interface Ending {

        void run(String arguments) throws Exception;
    }
}
