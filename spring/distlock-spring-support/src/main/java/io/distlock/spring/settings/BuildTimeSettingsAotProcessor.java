package io.distlock.spring.settings;

import javax.lang.model.element.Modifier;
import org.springframework.aot.generate.GeneratedMethod;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Generates the code that registers the {@link BuildTimeSettings} of a context. Fails on rejected settings, because
 * no lifecycle starts here, and a native image does not check them again. Stateless. */
final class BuildTimeSettingsAotProcessor implements BeanFactoryInitializationAotProcessor {

    @Override
    public BeanFactoryInitializationAotContribution processAheadOfTime(ConfigurableListableBeanFactory beans) {
        ApplicationProblems.of(beans).startup().failIfAny();
        String values = BuildTimeSettings.of(beans).values();
        return (generation, code) -> {
            GeneratedMethod generated = code.getMethods()
                    .add("registerDistlockSettings", method -> method.addModifiers(Modifier.PRIVATE)
                            .addParameter(ConfigurableListableBeanFactory.class, "beans")
                            .addStatement(
                                    "beans.registerSingleton($S, new $T($S))",
                                    "distlockBuildTimeSettings",
                                    BuildTimeSettings.class,
                                    values));
            code.addInitializer(generated.toMethodReference());
        };
    }
}
