package io.distlock.txn.dubbo;

import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.transport.ServiceBranches;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnNotWebApplication;
import org.springframework.context.annotation.Bean;

/** Propagates transactions through the synchronous calls of Dubbo consumers and providers. */
@AutoConfiguration(after = HttpBranchAutoConfiguration.class)
@ConditionalOnClass({ServiceConfig.class, ModuleModel.class, ServiceBranches.class})
public final class DubboBranchAutoConfiguration {

    @Bean
    static ContextBinding dubboBranchBinding(BeanFactory beans) {
        return new ContextBinding(beans);
    }

    /** Runs before Dubbo exports its services. */
    @Bean
    @ConditionalOnBean(ServiceBranches.class)
    @ConditionalOnNotWebApplication
    SmartInitializingSingleton dubboBranchCommandCheck(ListableBeanFactory beans) {
        return () -> {
            if (beans.getBeanNamesForType(ServiceConfig.class, false, false).length > 0
                    && !beans.containsBean("grpcBranchCommandService")) {
                throw new IllegalStateException(
                        "This Dubbo provider has no HTTP or gRPC server, so it cannot receive the commands that commit its work."
                                + " Add spring-boot-starter-web, and set distlock.txn.http.targets.<name>.url to its address in the"
                                + " other services.");
            }
        };
    }
}
