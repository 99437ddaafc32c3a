package io.distlock.txn.dubbo;

import io.distlock.txn.transport.OutgoingBranch;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.constants.RegistryConstants;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.rpc.Constants;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.InvokeMode;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.apache.dubbo.rpc.protocol.injvm.InjvmProtocol;
import org.apache.dubbo.rpc.support.RpcUtils;

/** An outgoing invocation, and the URL of a provider that it may go to. Confined to the calling thread. */
record Call(URL url, Invocation invocation) {

    /** The application name of the provider. A registry supplies it, but a direct address does not. */
    Optional<String> service() {
        return inJvmProvider()
                .map(URL::getApplication)
                .or(() -> Optional.ofNullable(url.getRemoteApplication()))
                .or(() -> Optional.ofNullable(url.getParameter(RegistryConstants.PROVIDED_BY)));
    }

    /** Opens its branch, unless it needs none. A provider without a name is reported like any other unlisted service. */
    Optional<OutgoingBranch> open() {
        boolean isLocalMethod = inJvmProvider().isPresent() && obstacle().isEmpty();
        if (isLocalMethod || CommonConstants.$ECHO.equals(invocation.getMethodName())) {
            return Optional.empty();
        }
        String service = service()
                .orElseGet(() -> url.getServiceInterface() + " (name its application in @DubboReference.providedBy)");
        return ContextBinding.of(consumer()).flatMap(beans -> beans.branches().open(service, method(), false));
    }

    /** Why it cannot be a branch, and the remedy. */
    Optional<String> obstacle() {
        Optional<URL> inJvm = inJvmProvider();
        if (RpcUtils.getInvokeMode(url, invocation) != InvokeMode.SYNC
                || RpcUtils.isOneway(url, invocation)
                || Stream.of(invocation.getArguments()).anyMatch(StreamObserver.class::isInstance)
                || inJvm.filter(provider -> provider.getParameter(Constants.ASYNC_KEY, false))
                        .isPresent()) {
            return Optional.of("it is asynchronous, one-way or streaming. Make a synchronous call");
        }
        return inJvm.filter(provider ->
                        !ContextBinding.of(provider.getOrDefaultModuleModel()).equals(ContextBinding.of(consumer())))
                .map(provider ->
                        "it would enter another application context on this thread. Set scope=remote on the reference");
    }

    /** Fails its branch, so that no fallback can hide the rejection. */
    RuntimeException reject(OutgoingBranch branch, String obstacle) {
        var rejection = new IllegalStateException(
                ("The Dubbo call %s was not sent in a distributed transaction, because %s. If its work must not roll back, call it from"
                                + " a method with @DistributedTransaction(propagation = NOT_SUPPORTED).")
                        .formatted(method(), obstacle));
        branch.failed(rejection);
        return rejection;
    }

    String method() {
        return url.getServiceInterface() + "." + RpcUtils.getMethodName(invocation);
    }

    /** The URL of an in-JVM call belongs to the provider's module. */
    private ModuleModel consumer() {
        return invocation.getServiceModel() != null ? invocation.getModuleModel() : url.getOrDefaultModuleModel();
    }

    private Optional<URL> inJvmProvider() {
        if (!InjvmProtocol.NAME.equals(url.getProtocol())) {
            return Optional.empty();
        }
        return Optional.ofNullable(InjvmProtocol.getInjvmProtocol(consumer())
                        .getExporterMap()
                        .get(url.getServiceKey()))
                .map(exporter -> exporter.getInvoker().getUrl());
    }
}
