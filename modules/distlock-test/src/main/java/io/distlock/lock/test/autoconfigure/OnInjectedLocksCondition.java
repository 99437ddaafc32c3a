package io.distlock.lock.test.autoconfigure;

import io.distlock.lock.LockManager;
import io.distlock.lock.VersionManager;
import io.distlock.lock.concurrent.ThreadLocks;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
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

    private static final Set<Class<?>> MANAGERS = Set.of(LockManager.class, ThreadLocks.class, VersionManager.class);

    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ConfigurableListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
        return beans.containsSingleton(BY_TEST)
                || Stream.of(beans.getBeanDefinitionNames())
                        .anyMatch(name -> injectsLocks(() -> beans.getType(name, false)));
    }

    static boolean injectsLocks(Supplier<@Nullable Class<?>> bean) {
        try {
            for (Class<?> type = bean.get(); type != null; type = type.getSuperclass()) {
                if (injectedTypes(type).anyMatch(MANAGERS::contains)) {
                    return true;
                }
            }
            return false;
        } catch (RuntimeException | LinkageError absentLibrary) {
            return false;
        }
    }

    private static Stream<Class<?>> injectedTypes(Class<?> type) {
        Stream<Executable> executables = Stream.concat(
                Stream.of(type.getDeclaredConstructors()),
                Stream.of(type.getDeclaredMethods()).filter(OnInjectedLocksCondition::mayBeRequired));
        return Stream.concat(
                Stream.of(type.getDeclaredFields())
                        .filter(OnInjectedLocksCondition::mayBeRequired)
                        .map(Field::getType),
                executables.flatMap(executable -> Stream.of(executable.getParameterTypes())));
    }

    private static boolean mayBeRequired(AnnotatedElement member) {
        Autowired autowired = member.getAnnotation(Autowired.class);
        return autowired != null
                ? autowired.required()
                : Stream.of(member.getAnnotations())
                        .anyMatch(annotation ->
                                !annotation.annotationType().getSimpleName().startsWith("Mock"));
    }
}
