package io.distlock.txn.dubbo;

import io.distlock.txn.transport.OutgoingBranch;
import java.util.List;
import java.util.Optional;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.support.RpcUtils;

/**
 * Makes a call a branch of the current transaction, and sends it at most once. It is the last filter, because others, such as the cache, can
 * respond without a provider. Stateless.
 */
@Activate(group = CommonConstants.CONSUMER, order = Integer.MAX_VALUE)
public final class BranchConsumerFilter implements Filter {

    /** An attribute of an invocation that was sent as a branch: its exception, or else true. Dubbo retries with the same attributes. */
    private static final String SENT = "distlock.sent";

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        if (!ContextBinding.isActive()) {
            return invoker.invoke(invocation);
        }
        Call call = new Call(invoker.getUrl(), invocation);
        Object sent = invocation.get(SENT);
        if (sent != null) {
            throw sent instanceof RpcException failure
                    ? failure
                    : new RpcException(call.method() + " is not retried in a distributed transaction");
        }
        Optional<OutgoingBranch> branch;
        try {
            branch = call.open();
            branch.ifPresent(opened -> call.obstacle().ifPresent(obstacle -> {
                throw call.reject(opened, obstacle);
            }));
        } catch (RuntimeException rejection) {
            // Dubbo would retry, wrap or mock an exception that is thrown.
            return AsyncRpcResult.newDefaultAsyncResult(rejection, invocation);
        }
        return branch.isPresent() ? send(invoker, invocation, branch.get()) : invoker.invoke(invocation);
    }

    /** The attachments stay on the invocation, because an I/O thread may still encode it after a timeout. */
    private static Result send(Invoker<?> invoker, Invocation invocation, OutgoingBranch branch) {
        invocation.put(SENT, true);
        invocation.setAttachment(Attachments.CONTEXT, branch.context());
        branch.writes().ifPresent(writes -> invocation.setAttachment(Attachments.WRITES, writes));
        try {
            limitTimeout(invoker.getUrl(), invocation, branch.timeout().toMillis());
            Result result = invoker.invoke(invocation);
            report(result, branch);
            return result;
        } catch (RuntimeException e) {
            invocation.put(SENT, e);
            branch.failed(e);
            throw e;
        }
    }

    private static void limitTimeout(URL url, Invocation invocation, long limitMillis) {
        RpcContext context = RpcContext.getClientAttachment();
        String method = RpcUtils.getMethodName(invocation);
        if (limitMillis < RpcUtils.getTimeout(url, method, context, invocation, CommonConstants.DEFAULT_TIMEOUT)) {
            context.removeAttachment(CommonConstants.TIMEOUT_KEY);
            invocation.setAttachment(CommonConstants.TIMEOUT_KEY, Long.toString(limitMillis));
        }
    }

    private static void report(Result result, OutgoingBranch branch) {
        List<String> votes = Attachments.take(result.getObjectAttachments(), Attachments.VOTE);
        List<String> writes = Attachments.take(result.getObjectAttachments(), Attachments.WRITES);
        Throwable failure = result.getException();
        if (failure == null) {
            branch.responded(
                    true,
                    votes.isEmpty() ? "a result (check that it has the current starter)" : "a result",
                    votes,
                    writes);
        } else if (votes.isEmpty() && failure instanceof RpcException) {
            branch.failed(failure); // Triple reports timeouts and lost connections as results
        } else {
            branch.responded(false, failure.getClass().getName(), votes, writes);
        }
    }
}
