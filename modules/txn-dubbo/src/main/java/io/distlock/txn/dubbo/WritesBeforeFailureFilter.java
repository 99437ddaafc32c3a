package io.distlock.txn.dubbo;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.conflict.RowChanges.Count;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.TransactionDetails;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;

/**
 * Records that a service method threw, unless its {@link NoRollbackRules} cover that, and whether it left writes. It is the last filter, because others can map the exception to a result. Dubbo sorts
 * filters of the same order by their class names. Stateless.
 */
@Activate(group = CommonConstants.PROVIDER, order = Integer.MAX_VALUE)
public final class WritesBeforeFailureFilter implements Filter {

    /** An attribute of an invocation that runs as a branch: a {@link Failure}, or else false. */
    static final String FAILURE = "distlock.failure";

    /** @param before the writes of filters, such as an audit row */
    private record Failure(Throwable thrown, Count before, Count after) {}

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        IncomingCall call = IncomingCall.current().orElse(null);
        if (call == null || invocation.get(FAILURE) == null) {
            return invoker.invoke(invocation);
        }
        Count before = call.remainingWrites();
        Result result = invoker.invoke(invocation);
        if (result.hasException() && !NoRollbackRules.cover(invoker, invocation, result.getException())) {
            invocation.put(FAILURE, new Failure(result.getException(), before, call.remainingWrites()));
        }
        return result;
    }

    /** If a filter has mapped an exception to this result, votes no for the writes that remain. It only reports those that may have matched no row. */
    static void checkResult(Invocation invocation) {
        IncomingCall call = IncomingCall.current().orElse(null);
        if (call == null || !(invocation.get(FAILURE) instanceof Failure failure)) {
            return;
        }
        Count now = call.remainingWrites();
        if (Math.min(failure.after().certain(), now.certain())
                > failure.before().certain()) {
            TransactionDetails.of(call).setException(failure.thrown()); // the caller learns its type
            call.setRollbackOnly(new TransactionRolledBackException(
                    "The provider threw after it had written, and a filter mapped the exception to a result. To keep such writes, declare"
                            + " noRollbackFor on the service method, or set filter=\"-distlock-partial-work\" on the service",
                    failure.thrown()));
        } else if (call.rollbackCause().isEmpty()
                && call instanceof AdoptingTransaction adopting
                && (Math.min(failure.after().uncertain(), now.uncertain())
                                > failure.before().uncertain()
                        || adopting.writes().hasCalleeWritten())) {
            adopting.problems().reportAtCommitWithName(CallProblem.MAPPED_FAILURE);
        }
    }
}
