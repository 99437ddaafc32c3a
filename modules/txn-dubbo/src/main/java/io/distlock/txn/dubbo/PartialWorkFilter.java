package io.distlock.txn.dubbo;

import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;

/** Records that a service method threw and left work. It is the last filter, because others can map the exception to a result. Stateless. */
@Activate(group = CommonConstants.PROVIDER, order = Integer.MAX_VALUE)
public final class PartialWorkFilter implements Filter {

    /** An attribute of an invocation that runs as a branch: the exception that left work, or else false. */
    static final String FAILURE = "distlock.failure";

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        ThreadTransaction call = ThreadTransaction.current().orElse(null);
        if (call == null || invocation.get(FAILURE) == null) {
            return invoker.invoke(invocation);
        }
        boolean filterHasWritten = call.mayHaveWritten();
        int before = call.work().writeCount() + call.branchesWithWork();
        Result result = invoker.invoke(invocation);
        if (result.hasException()
                && (!filterHasWritten || call.work().writeCount() + call.branchesWithWork() > before)
                && call.hasRemainingWork()) {
            invocation.put(FAILURE, result.getException());
        }
        return result;
    }

    /** Makes the call vote no, unless a filter has undone the work that its method left. */
    static void rollBackRemainingWork(Invocation invocation) {
        if (invocation.get(FAILURE) instanceof Throwable failure) {
            ThreadTransaction.current()
                    .filter(ThreadTransaction::hasRemainingWork)
                    .ifPresent(call -> call.transaction().setRollbackOnly(failure));
        }
    }
}
