package io.distlock.spring.settings;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.AnnotatedClasses;
import io.distlock.spring.ConfigurationException;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Compares the properties that select beans with their values during ahead-of-time processing, which has evaluated all conditions. Public
 * for the generated code. Immutable.
 *
 * @param values the settings at build time, as {@code name=value} with semicolons between them
 */
public record BuildTimeSettings(String values) implements BeanFactoryPostProcessor {

    private static final String LOCKS = "io.distlock.lock.autoconfigure.Distlock";
    private static final String TXN = "io.distlock.txn.autoconfigure.";
    private static final String XA = "distlock.txn.xa.enabled";

    public static BuildTimeSettings of(ConfigurableListableBeanFactory beans) {
        return new BuildTimeSettings(settingsOf(beans).stream()
                .flatMap(setting -> setting.read().map(on -> setting.name() + "=" + on).stream())
                .collect(Collectors.joining(";")));
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        List<String> built = List.of(values.split(";", -1));
        List<String> lost = new ArrayList<>();
        for (Setting setting : settingsOf(beans)) {
            setting.read()
                    .filter(on -> built.contains(setting.name() + "=" + !on))
                    .ifPresent(on -> {
                        if (on && setting.isNeeded().getAsBoolean()) {
                            lost.add(setting.name());
                        } else {
                            ApplicationProblems.of(beans)
                                    .report(ConfigProblem.AOT_SETTING_IGNORED, setting.name(), on ? "off" : "on");
                        }
                    });
        }
        if (!lost.isEmpty()) {
            ConfigProblem problem = ConfigProblem.AOT_FEATURE_MISSING;
            throw problem.rejection(
                    message -> new ConfigurationException(
                            message, problem.definition().remedy()),
                    String.join(", ", lost));
        }
    }

    private static List<Setting> settingsOf(ConfigurableListableBeanFactory beans) {
        return beans.getSingleton("environment") instanceof Environment environment
                ? new Application(beans, environment).settings()
                : List.of();
    }

    /** @param isNeeded whether the application loses a guarantee without the beans */
    private record Setting(String name, BooleanSupplier isOn, BooleanSupplier isNeeded) {

        /** Empty for an invalid value or an unresolved placeholder, which is harmless if no condition reads it. */
        Optional<Boolean> read() {
            try {
                return Optional.of(isOn.getAsBoolean());
            } catch (RuntimeException e) {
                return Optional.empty();
            }
        }
    }

    private record Application(ConfigurableListableBeanFactory beans, Environment environment) {

        List<Setting> settings() {
            List<Setting> all = new ArrayList<>();
            BooleanSupplier locks = () -> uses("io.distlock.lock.DistributedLock") && isOn("distlock.enabled", true);
            if (has(LOCKS) || has(LOCKS + "Disabled")) {
                all.add(property("distlock.enabled", true, locks));
                all.add(property(
                        "distlock.fencing.jdbc.enabled",
                        false,
                        () -> locks.getAsBoolean() && hasBean("javax.sql.DataSource")));
            }
            if (has(TXN + "DistributedTransaction") || has(TXN + "DistributedTransactionDisabled")) {
                all.add(property("distlock.txn.enabled", true, this::takesPart));
            }
            if (has(TXN + "DistributedTransaction")) {
                all.addAll(transactionSettings());
            }
            if (has(TXN + "idempotency.Idempotency")) {
                all.add(property("distlock.txn.idempotency.enabled", false, () -> uses("io.distlock.txn.Idempotent")));
            }
            if (type("io.distlock.consensus.autoconfigure.ConsensusAutoConfiguration")
                    .isPresent()) {
                all.add(property("distlock.consensus.enabled", true, () -> false));
            }
            return all;
        }

        /** Joined connections can replace JTA, and reject what they cannot do. Only JTA covers JMS. */
        private List<Setting> transactionSettings() {
            return List.of(
                    new Setting(
                            "service calls (distlock.txn.services or distlock.txn.http.enabled)",
                            () -> isOn("distlock.txn.http.enabled", !services().isEmpty()),
                            this::takesPart),
                    property(XA, false, () -> takesPart() && hasBean("jakarta.jms.ConnectionFactory")),
                    property("distlock.txn.caches.enabled", true, () -> false),
                    property("distlock.txn.messages.enabled", false, () -> false),
                    property("distlock.txn.http.server.tomcat-command-threads", true, () -> false));
        }

        private Setting property(String name, boolean byDefault, BooleanSupplier isNeeded) {
            return new Setting(name, () -> isOn(name, byDefault), isNeeded);
        }

        private boolean isOn(String property, boolean byDefault) {
            return ValueBindHandler.booleanOf(environment, property).orElse(byDefault);
        }

        private List<String> services() {
            return ApplicationProblems.listOf(environment, "distlock.txn.services");
        }

        private boolean takesPart() {
            String name = environment.getProperty("spring.application.name", "");
            return isOn("distlock.txn.enabled", true)
                    && (services().stream().anyMatch(name::equalsIgnoreCase)
                            || uses("io.distlock.txn.DistributedTransaction"));
        }

        private boolean has(String autoConfiguration) {
            return beans.containsBeanDefinition(autoConfiguration + "AutoConfiguration");
        }

        private boolean hasBean(String name) {
            return type(name)
                    .filter(type -> beans.getBeanNamesForType(type, true, false).length > 0)
                    .isPresent();
        }

        private boolean uses(String annotation) {
            var annotated = new AnnotatedClasses(type(annotation).orElseThrow().asSubclass(Annotation.class));
            return Stream.of(beans.getBeanDefinitionNames()).anyMatch(name -> {
                Class<?> type = beans.getType(name, false);
                return type != null && annotated.contain(type);
            });
        }

        private Optional<Class<?>> type(String name) {
            ClassLoader loader = beans.getBeanClassLoader();
            return ClassUtils.isPresent(name, loader)
                    ? Optional.of(ClassUtils.resolveClassName(name, loader))
                    : Optional.empty();
        }
    }
}
