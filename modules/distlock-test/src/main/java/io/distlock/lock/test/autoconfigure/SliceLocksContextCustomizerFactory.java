package io.distlock.lock.test.autoconfigure;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Tells {@link OnInjectedLocksCondition} that the test class of a slice injects a lock manager. Stateless. */
final class SliceLocksContextCustomizerFactory implements ContextCustomizerFactory {

    private static final String SLICE = "org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration";

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        MergedAnnotations annotations = MergedAnnotations.search(MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .withEnclosingClasses(TestContextAnnotationUtils::searchEnclosingClass)
                .from(testClass);
        return annotations.isPresent(SLICE)
                        && annotations.isPresent(AutoConfigureTestLocks.class)
                        && injectsLocks(testClass)
                ? new Customizer()
                : null;
    }

    private static boolean injectsLocks(Class<?> test) {
        return OnInjectedLocksCondition.injectsLocks(() -> test, true)
                || (TestContextAnnotationUtils.searchEnclosingClass(test)
                        && injectsLocks(Objects.requireNonNull(test.getEnclosingClass())));
    }

    private record Customizer() implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            context.getBeanFactory().registerSingleton(OnInjectedLocksCondition.BY_TEST, this);
        }
    }
}
