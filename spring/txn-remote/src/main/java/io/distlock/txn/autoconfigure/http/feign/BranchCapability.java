package io.distlock.txn.autoconfigure.http.feign;

import feign.Capability;
import feign.Client;
import feign.InvocationHandlerFactory;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.http.breaker.BreakerRuns;
import java.lang.reflect.InvocationHandler;
import java.util.Optional;
import org.springframework.util.ReflectionUtils;

/** Adds transactions to a Feign client. Public, because Feign calls it reflectively. Thread-safe. */
public final class BranchCapability implements Capability {

    private final FeignBranches branches;

    BranchCapability(FeignBranches branches) {
        this.branches = branches;
    }

    @Override
    public Client enrich(Client client) {
        return (request, options) -> branches.execute(client, request, options);
    }

    /** The fallback of a client for a third party does not cause a rollback. */
    @Override
    public InvocationHandlerFactory enrich(InvocationHandlerFactory factory) {
        return (target, dispatch) -> {
            InvocationHandler handler = factory.create(target, dispatch);
            Optional<BreakerRuns> breakers = branches.breakersToExempt(target);
            if (breakers.isEmpty()) {
                return handler;
            }
            return (proxy, method, arguments) -> {
                if (ReflectionUtils.isEqualsMethod(method)) {
                    return proxy == arguments[0]; // Feign would compare the handlers
                }
                try (TransactionCoordinator.Scope scope = breakers.get().exemptNext()) {
                    return handler.invoke(proxy, method, arguments);
                }
            };
        };
    }
}
