package io.distlock.txn.dubbo;

import io.distlock.txn.autoconfigure.manager.IncomingCall;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;

/**
 * Records that a service method threw and left writes. It is the last filter, because others can map the exception to a result. Dubbo sorts
 * filters of the same order by their class names. Stateless.
 */
@Activate(group = CommonConstants.PROVIDER, order = Integer.MAX_VALUE)
public final class WritesBeforeFailureFilter implements Filter {

    /** An attribute of an invocation that runs as a branch: a {@link Failure} that left writes, or else false. */
    static final String FAILURE = "distlock.failure";

    /** @param earlierWrites those of filters, such as an audit row */
    private record Failure(Throwable thrown, int earlierWrites) {}

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        IncomingCall call = IncomingCall.current().orElse(null);
        if (call == null || invocation.get(FAILURE) == null) {
            return invoker.invoke(invocation);
        }
        int before = call.remainingWrites();
        Result result = invoker.invoke(invocation);
        if (result.hasException() && call.remainingWrites() > before) {
            invocation.put(FAILURE, new Failure(result.getException(), before));
        }
        return result;
    }

    /** Makes the call vote no, unless a filter has undone the writes that its method left. */
    static void rollBackRemainingWork(Invocation invocation) {
        if (invocation.get(FAILURE) instanceof Failure failure) {
            IncomingCall.current()
                    .filter(call -> call.remainingWrites() > failure.earlierWrites())
                    .ifPresent(call -> call.setRollbackOnly(failure.thrown()));
        }
    }
}
