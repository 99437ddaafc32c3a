package io.distlock.txn.dubbo;

import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.transport.ServiceBranches.Handled;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.AppResponse;
import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.support.RpcUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Runs a service method in the caller's transaction, and adds the vote to its response. It follows the filter that resolves generic calls,
 * and encloses the application's filters. Stateless.
 */
@Activate(group = CommonConstants.PROVIDER, order = -19_000)
public final class BranchProviderFilter implements Filter {

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        List<String> contexts = Attachments.take(invocation.getObjectAttachments(), Attachments.CONTEXT);
        if (contexts.isEmpty()) {
            return invoker.invoke(invocation);
        }
        List<String> writes = Attachments.take(invocation.getObjectAttachments(), Attachments.WRITES);
        RpcContext.getServerAttachment().removeAttachment(Attachments.CONTEXT).removeAttachment(Attachments.WRITES);
        ContextBinding.Beans beans = ContextBinding.of(invoker.getUrl().getOrDefaultModuleModel())
                .orElseThrow(() -> new RpcException(
                        "This provider cannot join a distributed transaction. Set distlock.txn.services."));

        invocation.put(WritesBeforeFailureFilter.FAILURE, false);
        var returned = new AtomicReference<>(new AppResponse(invocation));
        Handled handled = beans.branches().handle(handler(invoker, invocation), contexts, writes, () -> {
            AppResponse response = run(invoker, invocation, beans.coordinator());
            returned.set(response);
            if (response.getException() instanceof Exception thrown) {
                throw thrown;
            }
            if (!response.hasException()) {
                WritesBeforeFailureFilter.checkResult(invocation);
            }
            return !response.hasException();
        });
        if (handled.vote().isEmpty()) {
            throw new RpcException(
                    explain(handled.failure().orElseThrow(), invoker.getUrl().getApplication()));
        }
        AppResponse response = returned.get();
        handled.failure().ifPresent(response::setException);
        response.setAttachment(Attachments.VOTE, handled.vote().get());
        handled.writes().ifPresent(value -> response.setAttachment(Attachments.WRITES, value));
        return CommonConstants.TRIPLE.equals(invoker.getUrl().getProtocol())
                ? new TripleResult(response, invocation)
                : AsyncRpcResult.newDefaultAsyncResult(response, invocation);
    }

    private static AppResponse run(Invoker<?> invoker, Invocation invocation, TransactionCoordinator coordinator) {
        // The consumer of a generic call does not know the return type.
        Method method = ReflectionUtils.findMethod(
                invoker.getInterface(), invocation.getMethodName(), invocation.getParameterTypes());
        String problem = "was not run, because it is asynchronous";
        if (method == null || !CompletionStage.class.isAssignableFrom(method.getReturnType())) {
            CompletableFuture<AppResponse> response = ((AsyncRpcResult) invoker.invoke(invocation)).getResponseFuture();
            if (response.isDone() && !RpcContext.getServerAttachment().isAsyncStarted()) {
                return response.join();
            }
            problem = "responds on another thread, whose changes remain after the rollback";
        }
        var rejection = new IllegalStateException(
                "%s %s. In a distributed transaction, do the work in the method, and return its result."
                        .formatted(handler(invoker, invocation), problem));
        coordinator.current().ifPresent(transaction -> transaction.setRollbackOnly(rejection));
        throw rejection;
    }

    /** A rejection names a service only if the call was addressed to another one. */
    private static String explain(Throwable rejection, String application) {
        String message = String.valueOf(rejection.getMessage());
        return message.contains("service '%s'".formatted(application))
                ? ("This provider's dubbo.application.name, '%s', differs from its service name. Set it to the service name, or set"
                                + " distlock.txn.http.service to it. List that name in distlock.txn.services everywhere.")
                        .formatted(application)
                : message;
    }

    /** Tells overloads, groups and versions apart, because only repeated calls to the same handler may use the same tables. */
    private static String handler(Invoker<?> invoker, Invocation invocation) {
        String name = invoker.getUrl().getServiceKey() + "." + RpcUtils.getMethodName(invocation);
        return Stream.of(invocation.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(",", name + "(", ")"));
    }

    /** Triple drops the attachments, and so the vote, of a result that has already failed. It sends those of one that fails on completion. */
    private static final class TripleResult extends AsyncRpcResult {

        private static final long serialVersionUID = 1L;

        TripleResult(AppResponse response, Invocation invocation) {
            super(CompletableFuture.completedFuture(response), invocation);
        }

        @Override
        public boolean hasException() {
            return false;
        }
    }
}
