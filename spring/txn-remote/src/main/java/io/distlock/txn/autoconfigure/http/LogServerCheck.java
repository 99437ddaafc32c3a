package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.transport.CommandSender;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reports a service log that no other service can query. A service without a server can take part only as an initiator. */
record LogServerCheck(ServiceLogs logs, ListableBeanFactory beans, Environment environment)
        implements SmartInitializingSingleton {

    @Override
    public void afterSingletonsInstantiated() {
        boolean http = (beans.containsBean("httpBranchFilter") || beans.containsBean("httpBranchWebFilter"))
                && !isSet("server.port", "-1");
        boolean grpc = beans.containsBean("grpcBranchCommandService") && !isSet("spring.grpc.server.enabled", "false");
        boolean customTransport = Stream.of(beans.getBeanNamesForType(CommandSender.class, true, false))
                .anyMatch(name -> !name.equals("grpcBranchCommandSender"));
        if (!logs.services().isEmpty() && !http && !grpc && !customTransport) {
            ApplicationProblems.of(beans).reportAtStartup(CallProblem.UNREACHABLE_LOG);
        }
    }

    /** The binder tolerates a placeholder without a value. */
    private boolean isSet(String property, String value) {
        return value.equalsIgnoreCase(
                Binder.get(environment).bind(property, String.class).orElse(""));
    }
}
