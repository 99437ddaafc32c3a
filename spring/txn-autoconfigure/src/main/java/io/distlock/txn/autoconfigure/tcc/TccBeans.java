package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.ConfigurationException;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.ParticipantSource;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.tcc.DatabaseRouting;
import io.distlock.txn.tcc.TccAnnotations;
import io.distlock.txn.tcc.TccBean;
import io.distlock.txn.tcc.TccOptions;
import io.distlock.txn.tcc.TccParticipant;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The beans with {@link TccParticipant}, by their class. Thread-safe. */
final class TccBeans implements ParticipantSource {

    private final TccOptions options;
    private final Problems problems;
    private final TccManagers managers;
    private final Environment environment;
    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, TccBean> known = new ConcurrentHashMap<>();
    private final Set<String> scoped = ConcurrentHashMap.newKeySet();

    TccBeans(TccOptions options, TccManagers managers, Environment environment, ConfigurableListableBeanFactory beans) {
        this.environment = environment;
        this.options = options;
        this.managers = managers;
        this.beans = beans;
        this.problems = ApplicationProblems.of(beans);
    }

    @Override
    public Collection<? extends TransactionParticipant> participants() {
        List<TransactionParticipant> participants = new ArrayList<>();
        List<String> names = List.of(beans.getBeanNamesForAnnotation(TccParticipant.class));
        for (String name : names) {
            if (names.contains(ScopedProxyUtils.getTargetBeanName(name))) {
                continue; // a scoped proxy, whose target is the participant
            }
            Object bean = beans.getBean(name);
            Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
            CoroutineMethods.check(type, problems);
            StubParticipantCheck.check(name, bean, type, environment, problems);
            requireReachable(type, bean);
            adviseRetries(bean, type);
            if (!beans.isSingleton(name) && scoped.add(name)) {
                adviseLaterInstances(name, type);
            }
            TccBean tcc = make(type, name, bean);
            known.putIfAbsent(type, tcc);
            participants.addAll(tcc.participants());
        }
        return participants;
    }

    /** The bean of a class, which the engines have been told. */
    TccBean of(Class<?> type) {
        TccBean found = known.get(ClassUtils.getUserClass(type));
        if (found == null) {
            throw new IllegalStateException(
                    "%s is not known as a participant: the application has not started yet, or it is no singleton"
                            .formatted(type.getName()));
        }
        return found;
    }

    private void adviseRetries(Object bean, Class<?> type) {
        RetriedTryAdvisor.addTo(bean, type, beans.getBeanProvider(TransactionCoordinator.class)::getObject, problems);
    }

    /** A refresh replaces the instance. A post-processor that is added now runs last, and so sees the finished proxy. */
    private void adviseLaterInstances(String name, Class<?> type) {
        beans.addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String beanName) {
                if (beanName.equals(name) && AopUtils.isAopProxy(bean)) {
                    adviseRetries(bean, type);
                }
                return bean;
            }
        });
    }

    private TccBean make(Class<?> type, String name, Object bean) {
        TccParticipant annotation = Objects.requireNonNull(
                AnnotatedElementUtils.findMergedAnnotation(type, TccParticipant.class), type::getName);
        RetryAnnotations.check(bean, type, annotation.fence(), problems);
        StepPropagationCheck.check(type, annotation.fence(), problems);
        EndingTarget target = new EndingTarget(() -> beans.getBean(name));
        DatabaseRouting routing = managers.routing();
        try {
            SpringLocalTransactions transactions = managers.of(annotation.name() + annotation.value());
            return TccBean.of(type, target, transactions, options, routing, problems);
        } catch (ConfigurationException e) {
            throw e;
        } catch (IllegalArgumentException e) {
            throw new TransactionConfigurationException(
                    "@TccParticipant bean '%s' cannot take part: %s".formatted(name, e.getMessage()),
                    "Correct the class; see the Javadoc of @TccParticipant and @Try.");
        }
    }

    private static void requireReachable(Class<?> type, Object bean) {
        ReflectionUtils.doWithMethods(
                type, method -> requireReachable(type, method, bean), method -> TccAnnotations.isTry(type, method));
    }

    private static void requireReachable(Class<?> type, Method method, Object bean) {
        boolean hidden = !AopUtils.isAopProxy(bean)
                || AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())
                || AopUtils.isJdkDynamicProxy(bean)
                        && ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                                .noneMatch(i -> ClassUtils.hasMethod(i, method.getName(), method.getParameterTypes()));
        if (hidden) {
            throw new TransactionConfigurationException(
                    "@Try on %s.%s is never intercepted, so it would run without its branch"
                            .formatted(type.getName(), method.getName()),
                    "Make the method public and not final, and declare it in an interface of the class if its proxy is one of"
                            + " interfaces.");
        }
    }
}
