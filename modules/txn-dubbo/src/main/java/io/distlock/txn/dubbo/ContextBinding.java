package io.distlock.txn.dubbo;

import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.transport.ServiceBranches;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Gives the filters, which Dubbo creates, the beans of one application context. As a post-processor, it exists before any bean can make a
 * call. Thread-safe.
 */
final class ContextBinding implements BeanFactoryPostProcessor, DisposableBean {

    // Static, because Dubbo's own injection does not reach references that are built outside Spring, whose calls would
    // then escape.
    private static final List<ContextBinding> OPEN = new CopyOnWriteArrayList<>();

    private final Supplier<Optional<Beans>> beans;
    private volatile @Nullable ModuleModel module;
    private volatile boolean propagates;

    record Beans(ServiceBranches branches, TransactionCoordinator coordinator) {}

    ContextBinding(BeanFactory factory) {
        this.beans = SingletonSupplier.of(() -> Optional.ofNullable(
                        factory.getBeanProvider(ServiceBranches.class).getIfAvailable())
                .map(branches -> new Beans(branches, factory.getBean(TransactionCoordinator.class))))::obtain;
    }

    /** Empty if transactions do not span services. A module that no context owns uses the first context in which they do. */
    static Optional<Beans> of(ModuleModel module) {
        for (ContextBinding binding : OPEN) {
            if (module.equals(binding.module)) {
                return binding.beans.get();
            }
        }
        return OPEN.stream().flatMap(binding -> binding.beans.get().stream()).findFirst();
    }

    /** Whether transactions span services in any context. Otherwise, the filters use none of Dubbo's API, whichever version is present. */
    static boolean isActive() {
        return OPEN.stream().anyMatch(binding -> binding.propagates);
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        propagates = factory.getBeanNamesForType(ServiceBranches.class, false, false).length > 0;
        module = (ModuleModel) factory.getSingleton(ModuleModel.class.getName());
        OPEN.add(this);
    }

    @Override
    public void destroy() {
        OPEN.remove(this);
    }
}
