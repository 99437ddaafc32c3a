package io.distlock.txn.test;

import io.distlock.txn.TransactionCoordinator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Replaces the outbox with a recorder in the contexts of tests that have {@link RecordMessages}. Thread-safe. */
final class RecordMessagesContextCustomizerFactory implements ContextCustomizerFactory {

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        return TestContextAnnotationUtils.hasAnnotation(testClass, RecordMessages.class) ? new Customizer() : null;
    }

    /** All instances are equal, so that tests can share a context. */
    private record Customizer() implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            RecordMessages.class.getName(), Map.of("distlock.txn.messages.enabled", "false")));
            ConfigurableListableBeanFactory beans = context.getBeanFactory();
            RecordedMessages recorded = new RecordedMessages();
            beans.registerSingleton("recordedMessages", recorded);
            beans.registerSingleton(
                    "transactionalMessages",
                    new MessageRecorder(recorded, beans.getBeanProvider(TransactionCoordinator.class)));
        }
    }
}
