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
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.MethodMetadata;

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
                .anyMatch(name -> beans.containsSingleton(name) || !isOfStarter(beans, name));
        return !isMocked
                && (beans.containsSingleton(BY_TEST)
                        || Stream.of(beans.getBeanDefinitionNames())
                                .filter(name -> !beans.containsSingleton(name) && !isOfStarter(beans, name))
                                .anyMatch(name -> needsLocks(beans, name)));
    }

    private static boolean isOfStarter(ConfigurableListableBeanFactory beans, String name) {
        MethodMetadata factory = factoryOf(beans.getBeanDefinition(name));
        return (factory == null ? name : factory.getDeclaringClassName()).startsWith(STARTER);
    }

    private static @Nullable MethodMetadata factoryOf(BeanDefinition bean) {
        return bean instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
    }

    /** A {@code @Bean} method counts for its own bean, which a profile, condition or mock can remove. */
    private static boolean needsLocks(ConfigurableListableBeanFactory beans, String name) {
        BeanDefinition bean = beans.getBeanDefinition(name);
        return !bean.isLazyInit()
                && (injectsLocks(() -> beans.getType(name, false), bean.getFactoryMethodName() == null)
                        || (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition merged
                                && Stream.ofNullable(merged.getResolvedFactoryMethod())
                                        .flatMap(OnInjectedLocksCondition::requiredParameters)
                                        .anyMatch(MANAGERS::contains)));
    }

    /** @param isConstructed whether Spring calls its constructor */
    static boolean injectsLocks(Supplier<@Nullable Class<?>> bean, boolean isConstructed) {
        try {
            Class<?> actual = bean.get();
            for (Class<?> type = actual; type != null; type = type.getSuperclass()) {
                if (injectedTypes(type, isConstructed && type == actual).anyMatch(MANAGERS::contains)) {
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
                Stream.of(type.getDeclaredConstructors())
                        .filter(each -> isConstructed && isRequired(each))
                        .filter(each -> type.getDeclaredConstructors().length == 1 || isInjectionPoint(each)),
                Stream.of(type.getDeclaredMethods()).filter(OnInjectedLocksCondition::isInjectionPoint));
        return Stream.concat(
                Stream.of(type.getDeclaredFields())
                        .filter(field -> isInjectionPoint(field) && isRequired(field.getAnnotatedType()))
                        .map(Field::getType),
                executables.flatMap(OnInjectedLocksCondition::requiredParameters));
    }

    private static Stream<Class<?>> requiredParameters(Executable executable) {
        return Stream.of(executable.getParameters())
                .filter(parameter -> isRequired(parameter) && isRequired(parameter.getAnnotatedType()))
                .map(Parameter::getType);
    }

    private static boolean isInjectionPoint(AnnotatedElement member) {
        return member.getAnnotations().length > 0 && isRequired(member);
    }

    private static boolean isRequired(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .noneMatch(annotation -> annotation instanceof Autowired autowired
                        ? !autowired.required()
                        : annotation.annotationType().getSimpleName().matches("Nullable|Lazy|Bean|Mock.*"));
    }
}
