package io.distlock.txn.dubbo;

import java.util.List;
import java.util.Set;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;
import org.apache.dubbo.rpc.cluster.filter.ClusterFilter;

/** Handles the calls that {@link BranchConsumerFilter} would not see on the transaction's thread. Stateless. */
@Activate(group = CommonConstants.CONSUMER, order = Integer.MAX_VALUE)
public final class BranchClusterFilter implements ClusterFilter {

    private static final Set<String> ON_OTHER_THREADS = Set.of("forking", "failback");

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        if (!ContextBinding.isActive()) {
            return invoker.invoke(invocation);
        }
        String cluster = invoker.getUrl().getParameter(CommonConstants.CLUSTER_KEY, "");
        if (ON_OTHER_THREADS.contains(cluster)) {
            for (Call call : candidates(invoker, invocation)) {
                call.open().ifPresent(branch -> {
                    throw call.reject(
                            branch, "cluster=" + cluster + " sends calls from other threads. Use failover or failfast");
                });
            }
        }
        try {
            return invoker.invoke(invocation);
        } catch (RpcException e) {
            if (e.isForbidden() || e.isNoInvokerAvailableAfterFilter()) {
                reportUnavailable(candidates(invoker, invocation).get(0), e);
            }
            throw e;
        }
    }

    /** A service without providers counts as one that does not respond, even if a mock then hides the exception. */
    private static void reportUnavailable(Call call, RpcException failure) {
        try {
            call.service().flatMap(known -> call.open()).ifPresent(branch -> branch.failed(failure));
        } catch (RuntimeException rejection) {
            failure.addSuppressed(rejection);
        }
    }

    /** One for each provider, or else for the reference itself. */
    private static List<Call> candidates(Invoker<?> invoker, Invocation invocation) {
        List<Call> calls = ((ClusterInvoker<?>) invoker)
                .getDirectory().getAllInvokers().stream()
                        .map(provider -> new Call(provider.getUrl(), invocation))
                        .toList();
        return calls.isEmpty() ? List.of(new Call(invoker.getUrl(), invocation)) : calls;
    }
}
