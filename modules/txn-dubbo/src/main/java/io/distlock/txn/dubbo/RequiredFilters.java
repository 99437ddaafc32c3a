package io.distlock.txn.dubbo;

import java.util.Objects;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.config.AbstractInterfaceConfig;
import org.apache.dubbo.config.ConfigPostProcessor;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.jspecify.annotations.Nullable;

/** Keeps distlock's filters where {@code filter = "-default"} removes all automatic ones, which would let calls escape. Stateless. */
@Activate
@SuppressWarnings("rawtypes") // as in Dubbo's interface
public final class RequiredFilters implements ConfigPostProcessor {

    @Override
    public void postProcessReferConfig(ReferenceConfig reference) {
        if (ContextBinding.isActive()) {
            keep("distlock-consumer", "-default", reference, reference.getConsumer());
        }
    }

    @Override
    public void postProcessServiceConfig(ServiceConfig service) {
        if (ContextBinding.isActive() && !service.getScopeModel().isInternal()) {
            keep("distlock-provider", "-default", service, service.getProvider());
            // Filters that are listed after "default" would otherwise run inside this one.
            keep("distlock-partial-work", "default", service, service.getProvider());
        }
    }

    private static void keep(
            String filter,
            String ifListed,
            AbstractInterfaceConfig config,
            @Nullable AbstractInterfaceConfig defaults) {
        String own = Objects.toString(config.getFilter(), "");
        String all = defaults == null ? own : own + "," + defaults.getFilter();
        if (all.contains(ifListed) && !all.contains(filter)) {
            config.setFilter(own.isEmpty() ? filter : own + "," + filter);
        }
    }
}
