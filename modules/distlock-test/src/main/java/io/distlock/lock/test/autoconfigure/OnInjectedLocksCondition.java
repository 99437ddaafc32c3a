package io.distlock.lock.test.autoconfigure;

import io.distlock.lock.LockManager;
import io.distlock.lock.VersionManager;
import io.distlock.lock.concurrent.ThreadLocks;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if the test or a bean injects a lock manager. Any other slice starts without locks, and may rely on their absence. */
final class OnInjectedLocksCondition implements ConfigurationCondition {

    /** The name of a singleton that exists if the test class injects a manager. */
    static final String BY_TEST = "distlockTestInjectsLocks";

    private static final String STARTER = "io.distlock.lock.autoconfigure.";
    private static final Set<Class<?>> MANAGERS = Set.of(LockManager.class, ThreadLocks.class, VersionManager.class);

    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return isInjected(Objects.requireNonNull(context.getBeanFactory()));
    }

    /** Before beans are created, a singleton is an override such as {@code @MockitoBean}. It needs no manager, or replaces one. */
    static boolean isInjected(ConfigurableListableBeanFactory beans) {
        boolean isMocked = MANAGERS.stream()
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .anyMatch(beans::containsSingleton);
        return !isMocked
                && (beans.containsSingleton(BY_TEST)
                        || Stream.of(beans.getBeanDefinitionNames())
                                .filter(name -> !beans.containsSingleton(name) && !name.startsWith(STARTER))
                                .anyMatch(name -> injectsLocks(
                                        () -> beans.getType(name, false),
                                        beans.getBeanDefinition(name).getFactoryMethodName() == null)));
    }

    /** @param isConstructed whether Spring calls its constructor */
    static boolean injectsLocks(Supplier<@Nullable Class<?>> bean, boolean isConstructed) {
        try {
            for (Class<?> type = bean.get(); type != null; type = type.getSuperclass()) {
                if (injectedTypes(type, isConstructed).anyMatch(MANAGERS::contains)) {
                    return true;
                }
            }
            return false;
        } catch (RuntimeException | LinkageError absentLibrary) {
            return false;
        }
    }

    private static Stream<Class<?>> injectedTypes(Class<?> type, boolean isConstructed) {
        Stream<Executable> executables = Stream.concat(
                Stream.of(type.getDeclaredConstructors()).filter(any -> isConstructed),
                Stream.of(type.getDeclaredMethods()).filter(OnInjectedLocksCondition::isInjectionPoint));
        return Stream.concat(
                Stream.of(type.getDeclaredFields())
                        .filter(OnInjectedLocksCondition::isInjectionPoint)
                        .map(Field::getType),
                executables
                        .flatMap(executable -> Stream.of(executable.getParameters()))
                        .filter(parameter -> isRequired(parameter) && isRequired(parameter.getAnnotatedType()))
                        .map(Parameter::getType));
    }

    private static boolean isInjectionPoint(AnnotatedElement member) {
        return member.getAnnotations().length > 0 && isRequired(member);
    }

    private static boolean isRequired(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .noneMatch(annotation -> annotation instanceof Autowired autowired
                        ? !autowired.required()
                        : annotation.annotationType().getSimpleName().matches("Nullable|Mock.*"));
    }
}
