package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnBusy;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.interceptor.elsewhere.HiddenWork;
import io.distlock.lock.memory.MemoryLockStore;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.env.Environment;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Reports of locks that are never acquired, and their absence for correct code. */
class IneffectiveLockTests {

    private static final long DAY = 86_400_000;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    static Stream<Arguments> certainMistakes() {
        return Stream.of(
                arguments(MeetsCondition.class, AnnotationProblem.SELF_INVOCATION, "called from sometimes(),"),
                arguments(Seeding.class, AnnotationProblem.ON_CALLBACK, "Seeding.seed()"),
                arguments(LazySeeding.class, AnnotationProblem.ON_CALLBACK, "@PostConstruct"),
                arguments(Flushing.class, AnnotationProblem.ON_CALLBACK, "a @PreDestroy method"),
                arguments(Initializing.class, AnnotationProblem.ON_CALLBACK, "a callback of InitializingBean"),
                arguments(Disposing.class, AnnotationProblem.ON_CALLBACK, "a callback of DisposableBean"),
                arguments(Named.class, AnnotationProblem.ON_CALLBACK, "a callback of BeanNameAware"),
                arguments(Injected.class, AnnotationProblem.ON_CALLBACK, "an injection method"),
                arguments(WithInitMethod.class, AnnotationProblem.ON_CALLBACK, "an init method"),
                arguments(WithDestroyMethod.class, AnnotationProblem.ON_CALLBACK, "a destroy method"),
                arguments(
                        JobInCycle.class,
                        AnnotationProblem.CIRCULAR_LISTENER,
                        "@Scheduled: bean 'ineffectiveLockTests.JobInCycle'"),
                arguments(ActivatorInCycle.class, AnnotationProblem.CIRCULAR_LISTENER, "@ServiceActivator"),
                arguments(InheritsHiddenWork.class, AnnotationProblem.PACKAGE_PRIVATE, "InheritsHiddenWork"),
                arguments(
                        TwoLocks.class,
                        AnnotationProblem.TWO_LOCKS,
                        "@DistributedLock applies, and @StockLock is ignored"),
                arguments(OnClass.class, AnnotationProblem.LOCK_ON_CLASS, "@StockLock"),
                arguments(OnInterface.class, AnnotationProblem.LOCK_ON_CLASS, "@StockLock"),
                arguments(OnConstructor.class, AnnotationProblem.ON_CONSTRUCTOR, "OnConstructor"),
                arguments(WaitWithoutUnit.class, AnnotationProblem.DURATION_WITHOUT_UNIT, "500ms"),
                arguments(FinalIdentityKey.class, LockProblem.IDENTITY_KEY, "FinalIdentityKey"),
                arguments(EnumHashKey.class, LockProblem.IDENTITY_KEY, "java.lang.Thread$State"),
                arguments(ListKey.class, LockProblem.COLLECTION_KEY, "key = \"#phones\""),
                arguments(ListKey.class, LockProblem.COLLECTION_KEY, "key = \"#parts.toString()\""),
                arguments(ConcatenatedArrayKey.class, LockProblem.COLLECTION_KEY, "put the collection in keys"),
                arguments(RegistersSingleton.class, AnnotationProblem.REGISTERED_SINGLETON, "registerBean"),
                arguments(LostKey.class, AnnotationProblem.ATTRIBUTES_IGNORED, "@StockLock is ignored with its key"),
                arguments(WithoutAlias.class, AnnotationProblem.MISSING_ALIAS, "key of @UnaliasedLock"),
                arguments(OtherLock.class, AnnotationProblem.SELF_INVOCATION, "called from other()"),
                arguments(WeakerMode.class, AnnotationProblem.SELF_INVOCATION, "called from read()"),
                arguments(Optimistic.class, AnnotationProblem.SELF_INVOCATION, "called from edit()"),
                arguments(WholeFamily.class, AnnotationProblem.SELF_INVOCATION, "called from all()"),
                arguments(ReplacesLockOfSuper.class, AnnotationProblem.SELF_INVOCATION, "Work.write()"),
                arguments(TemplateStep.class, AnnotationProblem.SELF_INVOCATION, "called from run()"),
                arguments(GenericCall.class, AnnotationProblem.SELF_INVOCATION, "called from run()"));
    }

    @ParameterizedTest
    @MethodSource("certainMistakes")
    void certainMistakeFailsStartupAndOtherwiseWarns(Class<?> bean, Problem problem, String detail) {
        lenient(bean).close();

        assertThat(warnings()).singleElement().asString().contains(problem.tag(), detail);
        assertThatThrownBy(() -> Application.start(bean).close())
                .hasStackTraceContaining(problem.tag())
                .hasStackTraceContaining(detail);
    }

    static Stream<Arguments> probableMistakes() {
        return Stream.of(
                arguments(Closing.class, AnnotationProblem.ON_INFERRED_CALLBACK, "an inferred destroy method"),
                arguments(LockedFallback.class, AnnotationProblem.ON_INFERRED_CALLBACK, "a fallback method"),
                arguments(FromTwoInterfaces.class, AnnotationProblem.OVERRIDDEN_LOCK, "buy("),
                arguments(OnClassAndMethod.class, AnnotationProblem.LOCK_ON_CLASS_AND_METHOD, "@StockLock"));
    }

    @ParameterizedTest
    @MethodSource("probableMistakes")
    void probableMistakeOnlyWarns(Class<?> bean, Problem problem, String detail) {
        Application.start(bean).close();

        assertThat(warnings()).singleElement().asString().contains(problem.tag(), detail);
    }

    @Test
    void selfInvocationNamesEveryCallerInOneWarning() {
        lenient(CallsItself.class).close();

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("called from anonymous(), arithmetic(), direct(), helper(), init(), lambda(), recovering(),"
                        + " reference(), staticHelper(), the constructor, because self-invocation");
    }

    @Test
    void selfInvocationWithAnotherParameterAsItsKeyFailsStartup() {
        lenient(OtherKey.class).close();

        assertThat(warnings())
                .satisfiesExactly(
                        close -> assertThat(close).contains("called from rename(), because"),
                        deduct -> assertThat(deduct)
                                .contains(
                                        "called from boxed(), helper(), lambda(), move(), third(), twice(), because"));
        assertThatThrownBy(() -> Application.start(OtherKey.class).close())
                .hasStackTraceContaining(AnnotationProblem.SELF_INVOCATION.tag());
    }

    @Test
    void prototypeWarnsOnce() {
        try (Application application = lenient(PrototypeSeeding.class)) {
            application.bean(PrototypeSeeding.class);
            application.bean(PrototypeSeeding.class);
        }

        assertThat(warnings()).hasSize(1);
    }

    @Test
    void lazyBeanInCycleWarnsWhenItIsCreated() {
        try (Application application = lenient(Scheduling.class, LazyJobInCycle.class)) {
            application.bean(LazyJobInCycle.class);
        }

        assertThat(warnings()).singleElement().asString().contains(AnnotationProblem.CIRCULAR_LISTENER.tag());
    }

    @Test
    void identityInTheEvaluatedKeyIsRejectedAtEachCall() {
        try (Application application = Application.start(IdentityKey.class)) {
            IdentityKey bean = application.bean(IdentityKey.class);
            bean.write(new NamedOrder());

            for (int call = 0; call < 2; call++) {
                assertThatThrownBy(() -> bean.write(new Order())).hasMessageContaining(LockProblem.IDENTITY_KEY.tag());
                assertThatThrownBy(() -> bean.nested(new Line(new Order(), 1)))
                        .hasMessageContainingAll(LockProblem.IDENTITY_KEY.tag(), "#line", Order.class.getName());
            }

            assertThat(application.locks.granted).hasSize(1);
        }

        assertThat(warnings()).isEmpty();
    }

    @Test
    void identityOfAPropertyIsRejectedWhateverAdjoinsIt() {
        try (Application application = Application.start(AdjoinedIdentity.class)) {
            AdjoinedIdentity bean = application.bean(AdjoinedIdentity.class);
            bean.write("order_", new Line(new NamedOrder(), 1), "_1");

            for (String text : List.of("_", "order_", "x")) {
                assertThatThrownBy(() -> bean.write(text, new Line(new Order(), 1), text))
                        .hasMessageContaining(LockProblem.IDENTITY_KEY.tag());
            }
        }
    }

    static class AdjoinedIdentity {
        @DistributedLock(name = "order", key = "#before + #line.order + #after")
        public void write(String before, Line line, String after) {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "memory"})
    void annotationsWithOneNameMustResolveToOneStore(String other) {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockAdviceAutoConfiguration.class))
                .withPropertyValues("distlock.store=memory", "other=" + other)
                .withBean("second", MemoryLockStore.class, () -> MemoryLockStore.create())
                .withBean(TwoStores.class);

        runner.withPropertyValues("store=Memory")
                .run(context -> assertThat(context).hasNotFailed());
        runner.withPropertyValues("store=second")
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining(LockProblem.MIXED_STORES.tag()));
    }

    static class TwoStores {
        @DistributedLock(name = "stock", store = "${store}")
        public void take() {}

        @DistributedLock(name = "stock", store = "${other}")
        public void put() {}
    }

    @Test
    void acceptedIdentityIsNotRejectedAsAKeyInCode() {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockAdviceAutoConfiguration.class))
                .withPropertyValues("distlock.store=memory", "distlock.diagnostics.warn=lock.identity-key")
                .withBean(IdentityKey.class)
                .run(context -> context.getBean(IdentityKey.class).nested(new Line(new Order(), 1)));

        assertThat(warnings()).singleElement().asString().contains(LockProblem.IDENTITY_KEY.tag());
    }

    @Test
    void computedCollectionInKeyIsRejectedAtEachCall() {
        try (Application application = Application.start(ComputedKeys.class)) {
            ComputedKeys bean = application.bean(ComputedKeys.class);
            bean.composite("north", "sku-1");
            bean.hash(new byte[] {1, 2});
            bean.each(List.of("a", "b"));

            for (int call = 0; call < 2; call++) {
                assertThatThrownBy(() -> bean.projection(List.of("a", "b")))
                        .hasMessageContaining(LockProblem.COLLECTION_KEY.tag());
            }

            assertThat(application.locks.granted).hasSize(3);
        }

        assertThat(warnings()).isEmpty();
    }

    @Test
    void textOfAListIsOneKeyOfVariableLength() {
        try (Application application = Application.start(TextOfListKey.class)) {
            TextOfListKey bean = application.bean(TextOfListKey.class);

            assertThat(bean.keyOf(List.of("eu", "north"))).isEqualTo(bean.keyOf(Arrays.asList("eu", "north")));
            assertThat(List.of(List.of("eu"), List.of("eu", "north"), List.of("eu", "north", "7")))
                    .map(bean::keyOf)
                    .doesNotHaveDuplicates();
        }

        assertThat(warnings()).isEmpty();
    }

    @Test
    void beanInKeyIsRejectedWithAdviceForTenants() {
        assertThat(Application.startFailure(BeanInKey.class).action()).contains("ExpressionVariable", "#tenant");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                SameLock.class,
                SameKey.class,
                UnknownKey.class,
                Conditional.class,
                RegistersMock.class,
                ThroughProxy.class,
                Programmatic.class,
                JobWithLazySelf.class,
                UnscheduledJobInCycle.class,
                KeepsLockOfSuper.class,
                ReplacesLock.class,
                RefinesComposed.class,
                WithAlias.class,
                StableKeys.class
            })
    void correctCodeIsNotReported(Class<?> bean) {
        Application.start(bean).close();

        assertThat(warnings()).isEmpty();
    }

    @Test
    void constructorForMissingDependencyDoesNotFailStartup() throws Exception {
        ClassLoader withoutOrder = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(IneffectiveLockTests.class.getName());
            }

            @Override
            protected Class<?> loadClassForOverriding(String name) throws ClassNotFoundException {
                if (name.equals(Order.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClassForOverriding(name);
            }
        };
        Class<?> type = withoutOrder.loadClass(OptionalConstructor.class.getName());
        Object instance = type.getConstructor().newInstance();

        try (Application application = Application.start(Work.class)) {
            assertThat(application.context.getBeanFactory().initializeBean(instance, "optional"))
                    .isSameAs(instance);
        }
    }

    @Test
    void callbacksThatUseTheProxyAreNotReported() {
        try (Application application = Application.start(EventsInCycle.class)) {
            assertThat(application.locks.granted).hasSize(3);
        }

        assertThat(warnings()).isEmpty();
    }

    @Test
    void finalTemplateMethodIsNotReported() {
        try (Application application = Application.start(FinalTemplate.class)) {
            application.bean(FinalTemplate.class).run();

            assertThat(application.locks.granted).hasSize(1);
        }

        assertThat(warnings()).isEmpty();
    }

    private static Application lenient(Class<?>... beans) {
        return Application.start(Map.of("distlock.strict", "false"), settings -> {}, beans);
    }

    private List<String> warnings() {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(message -> message.startsWith("@DistributedLock on"))
                .toList();
    }

    static class Work {
        @DistributedLock("stock")
        public void write() {}
    }

    public static class OptionalConstructor {
        public OptionalConstructor() {}

        OptionalConstructor(Order order) {}
    }

    // -- callbacks

    static class Seeding {
        @PostConstruct
        @DistributedLock("stock")
        void seed() {}
    }

    @Lazy
    static class LazySeeding extends Seeding {}

    @Scope("prototype")
    static class PrototypeSeeding extends Seeding {}

    static class Flushing {
        @PreDestroy
        @DistributedLock("stock")
        void flush() {}
    }

    static class Initializing implements InitializingBean {
        @Override
        @DistributedLock("stock")
        public void afterPropertiesSet() {}
    }

    static class Disposing implements DisposableBean {
        @Override
        @DistributedLock("stock")
        public void destroy() {}
    }

    static class Named implements BeanNameAware {
        @Override
        @DistributedLock("stock")
        public void setBeanName(String name) {}
    }

    static class Injected {
        @Autowired
        @DistributedLock("stock")
        void configure(Environment environment) {}
    }

    static class WithInitMethod {
        @Bean(initMethod = "write")
        Work work() {
            return new Work();
        }
    }

    static class WithDestroyMethod {
        @Bean(destroyMethod = "write")
        Work work() {
            return new Work();
        }
    }

    static class Closing implements AutoCloseable {
        @Override
        @DistributedLock("stock")
        public void close() {}
    }

    static class LockedFallback extends Work {
        @DistributedLock(name = "report", onBusy = OnBusy.FALLBACK, fallbackMethod = "write")
        void report() {}
    }

    // -- beans without their proxy

    @EnableScheduling
    static class Scheduling {}

    static class Job {
        @Scheduled(initialDelay = DAY)
        @DistributedLock("stock")
        void tick() {}
    }

    @EnableScheduling
    static class JobInCycle extends Job {
        @Autowired
        JobInCycle self;
    }

    @Lazy
    static class LazyJobInCycle extends Job {
        @Autowired
        LazyJobInCycle self;
    }

    static class UnscheduledJobInCycle extends Job {
        @Autowired
        UnscheduledJobInCycle self;
    }

    @EnableScheduling
    static class JobWithLazySelf extends Job {
        @Lazy
        @Autowired
        JobWithLazySelf self;
    }

    @EnableIntegration
    static class ActivatorInCycle {
        @Autowired
        ActivatorInCycle self;

        @ServiceActivator(inputChannel = "orders")
        @DistributedLock("stock")
        public void handle(String order) {}
    }

    static class EventsInCycle implements ApplicationListener<ContextRefreshedEvent>, SmartInitializingSingleton {
        @Autowired
        EventsInCycle self;

        @Override
        @DistributedLock("listener")
        public void onApplicationEvent(ContextRefreshedEvent event) {}

        @EventListener(ContextRefreshedEvent.class)
        @DistributedLock("annotated")
        public void refreshed() {}

        @Override
        @DistributedLock("singletons")
        public void afterSingletonsInstantiated() {}
    }

    static class RegistersSingleton implements BeanFactoryPostProcessor {
        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            beans.registerSingleton("work", new Work());
        }
    }

    static class RegistersMock implements BeanFactoryPostProcessor {
        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            beans.registerSingleton("work", mock(Work.class));
        }
    }

    static class InheritsHiddenWork extends HiddenWork {}

    // -- self-invocation

    static class CallsItself {
        private final long[] totals = new long[1];

        CallsItself() {
            write(0, "");
        }

        @DistributedLock("stock")
        public void write(long pieces, String sku) {}

        @PostConstruct
        private void init() {
            write(1, "");
        }

        void direct() {
            write(1, "");
        }

        public void helper() {
            recurse(3);
        }

        private void recurse(int depth) {
            if (depth > 0) {
                recurse(depth - 1);
            }
            write(depth, "");
        }

        public void staticHelper() {
            writeTo(1, this);
        }

        private static void writeTo(long pieces, CallsItself target) {
            target.write(pieces, "");
        }

        public void lambda(List<String> skus) {
            skus.forEach(sku -> write(1, sku));
        }

        public void reference(Map<Long, String> skus) {
            skus.forEach(this::write);
        }

        public Runnable anonymous() {
            return new Runnable() {
                @Override
                public void run() {
                    write(1, "");
                }
            };
        }

        public void arithmetic(int count, double factor, Object sku) {
            write(
                    totals[0]++ + (count > 1 && factor < 2.5 ? (long) (factor * count) : -1L << count),
                    switch (count) {
                        case 0 -> sku instanceof String text ? text : "none";
                        case 1 -> String.join("-", "a", "b");
                        default -> "sku" + count;
                    });
        }

        public void recovering(Runnable work) {
            try {
                work.run();
            } catch (IllegalStateException e) {
                write(1, e.getMessage());
            }
        }
    }

    static class OtherLock extends Work {
        @DistributedLock("customer")
        public void other() {
            write();
        }
    }

    static class WeakerMode extends Work {
        @DistributedLock(name = "stock", mode = LockMode.READ)
        public void read() {
            write();
        }
    }

    static class WholeFamily {
        @DistributedLock("stock")
        public void all() {
            one("pen");
        }

        @DistributedLock(name = "stock", key = "#sku")
        public void one(String sku) {}
    }

    static class Optimistic {
        public void edit() {
            save();
        }

        @DistributedLock(name = "stock", mode = LockMode.OPTIMISTIC)
        public void save() {}
    }

    static class ReplacesLockOfSuper extends Work {
        @Override
        @DistributedLock("customer")
        public void write() {
            super.write();
            super.write();
        }
    }

    static class KeepsLockOfSuper extends Work {
        @Override
        public void write() {
            super.write();
            super.write();
        }
    }

    interface Template {
        default void run() {
            step();
        }

        void step();
    }

    static class TemplateStep implements Template {
        @Override
        @DistributedLock("stock")
        public void step() {}
    }

    static class FinalTemplate extends Work {
        final void run() {
            write();
        }
    }

    abstract static class GenericTemplate<T> implements Consumer<T> {
        public void run(T value) {
            accept(value);
        }
    }

    static class GenericCall extends GenericTemplate<String> {
        @Override
        @DistributedLock("stock")
        public void accept(String sku) {}
    }

    static class Conditional {
        public void pay(long amount) {
            pay(amount, null);
        }

        @DistributedLock(name = "payment", key = "#id", condition = "#id != null")
        public void pay(long amount, String id) {}
    }

    static class MeetsCondition extends Conditional {
        public void sometimes(String id) {
            pay(1, null);
            pay(1, id.isEmpty() ? null : id);
        }
    }

    static class SameLock implements Consumer<String> {
        @DistributedLock(name = "stock", keys = "#skus")
        public void all(List<String> skus) {
            skus.forEach(this::helper);
        }

        void helper(String sku) {
            accept(sku);
        }

        @Override
        @DistributedLock(value = "${lock:stock}", key = "#sku")
        public void accept(String sku) {
            read(sku);
        }

        @DistributedLock(name = "stock", key = "#sku", mode = LockMode.READ)
        public void read(String sku) {}
    }

    static class Accounts {
        @DistributedLock(name = "account", key = "#id")
        public void deduct(double amount, long id) {}

        @DistributedLock(name = "account", key = "#a0")
        public void close(String name) {}

        void swapped(long id, double amount) {
            deduct(amount, id);
        }
    }

    static class OtherKey extends Accounts {
        @DistributedLock(name = "account", key = "#from")
        public void move(long from, long to) {
            deduct(1, to);
        }

        @DistributedLock(name = "account", key = "#from")
        public void boxed(Long from, Long to) {
            deduct(1, to);
        }

        @DistributedLock(name = "account", key = "#from")
        public void helper(long from, long to) {
            swapped(to, 1);
        }

        @DistributedLock(name = "account", key = "#from")
        public void twice(long from, long to) {
            swapped(from, 1);
            swapped(to, 1);
        }

        @DistributedLock(name = "account", key = "#from")
        public void lambda(List<Double> amounts, long from, long to) {
            amounts.forEach(amount -> deduct(amount, to));
        }

        @DistributedLock(
                name = "account",
                keys = {"#from", "#to"})
        public void third(long from, long to, long bank) {
            deduct(1, bank);
        }

        @DistributedLock(name = "account", key = "#p1")
        public void rename(String from, String to) {
            close(from);
        }
    }

    static class SameKey extends Accounts {
        @DistributedLock(name = "account", key = "#from")
        public void move(long to, Long from, double amount) {
            deduct(amount, from);
            swapped(from, (double) to);
            List.of(amount).forEach(each -> deduct(each, from));
        }

        @DistributedLock(
                name = "account",
                keys = {"#from", "#to"})
        public void both(long from, long to) {
            deduct(1, from);
            deduct(-1, to);
        }
    }

    static class UnknownKey extends Accounts {
        @DistributedLock(name = "account", key = "#id")
        public void computed(long id, long other, int index, long[] ids, String[] names, String name) {
            swapped(other + index, 1);
            deduct(1, other << index);
            deduct(1, -other);
            deduct(1, ids[index]);
            deduct(1, ids.length);
            deduct(1, index > 0 ? other : id);
            close(names[index]);
            close(name.trim());
        }

        @DistributedLock(name = "account", key = "#id")
        public void assigned(long id, long other) {
            other = Math.min(id, other);
            deduct(1, other);
        }

        @DistributedLock(name = "account", keys = "#ids")
        public void element(List<Long> ids, long first) {
            deduct(1, first);
        }

        @DistributedLock(name = "account", key = "#sku.value")
        public void property(Sku sku, String name) {
            close(name);
        }
    }

    static class ThroughProxy extends Work {
        @Lazy
        @Autowired
        ThroughProxy self;

        public void field() {
            self.write();
        }

        public void argument(ThroughProxy other) {
            other.compare(this);
            List.of(other).forEach(Work::write);
        }

        public void either() {
            (self == null ? this : self).write();
        }

        public void lambda() {
            self.locked(this::write);
        }

        @DistributedLock("stock")
        public void compare(ThroughProxy other) {}

        @DistributedLock("stock")
        public void locked(Runnable work) {
            work.run();
        }
    }

    static class Programmatic extends Work {
        public void run(LockManager locks) {
            locked(locks, this::write);
        }

        private void locked(LockManager locks, Runnable work) {
            try (LockHandle lock = locks.acquire(LockRequest.of("stock"))) {
                work.run();
            }
        }
    }

    // -- composed annotations

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "stock", key = "#a0")
    @interface StockLock {}

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "stock")
    @interface UnaliasedLock {
        String key();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "stock")
    @interface AliasedLock {
        @AliasFor(annotation = DistributedLock.class)
        String key();
    }

    static class TwoLocks {
        @StockLock
        @DistributedLock(name = "customer")
        void buy(String sku) {}
    }

    static class LostKey {
        @StockLock
        @DistributedLock(name = "stock", waitTime = "1s")
        void buy(String sku) {}
    }

    static class RefinesComposed {
        @StockLock
        @DistributedLock(name = "stock", key = "#a0", waitTime = "1s")
        void buy(String sku) {}
    }

    static class WithoutAlias {
        @UnaliasedLock(key = "#sku")
        void buy(String sku) {}
    }

    static class WithAlias {
        @AliasedLock(key = "#sku")
        void buy(String sku) {}
    }

    @StockLock
    static class OnClass {
        public void buy(String sku) {}
    }

    @StockLock
    static class OnClassAndMethod extends Work {}

    static class WaitWithoutUnit {
        @DistributedLock(name = "stock", waitTime = "500")
        void buy() {}
    }

    @StockLock
    interface LockedApi {}

    static class OnInterface implements LockedApi {}

    static class OnConstructor {
        @StockLock
        OnConstructor() {}
    }

    interface Stock {
        @StockLock
        void buy(String sku);
    }

    interface Customers {
        @DistributedLock(name = "customer", key = "#a0")
        void buy(String sku);
    }

    static class FromTwoInterfaces implements Stock, Customers {
        @Override
        public void buy(String sku) {}
    }

    static class ReplacesLock implements Stock, Customers {
        @Override
        @DistributedLock("shop")
        public void buy(String sku) {}
    }

    // -- keys

    static class Order {}

    static final class FinalOrder {}

    record Line(Order order, int number) {}

    record Sku(String value, int size) {}

    static class NamedOrder extends Order {
        @Override
        public String toString() {
            return "someone@cafe";
        }
    }

    static class IdentityKey {
        @DistributedLock(name = "stock", key = "'order' + #order")
        void write(Order order) {}

        @DistributedLock(name = "stock", keys = "#line.toString()")
        void nested(Line line) {}
    }

    static class FinalIdentityKey {
        @DistributedLock(name = "stock", keys = "#order.toString()")
        void write(FinalOrder order) {}
    }

    static class EnumHashKey {
        @DistributedLock(name = "stock", key = "#state.hashCode()")
        void write(Thread.State state) {}
    }

    static class StableKeys {
        @DistributedLock(name = "stock", key = "{'' + #sku + #line.number + #state + #ids + #sku.hashCode() + #text}")
        void write(Sku sku, Line line, Thread.State state, long[] ids, CharSequence text) {}

        @DistributedLock(name = "stock", key = "'%s:%s'.formatted(#parts)")
        void format(String[] parts) {}
    }

    static class ListKey {
        @DistributedLock(name = "phone", key = "#phones")
        void save(List<String> phones) {}
    }

    static class TextOfListKey {
        @DistributedLock(name = "shelf", key = "#parts.toString()")
        LockKey keyOf(List<String> parts) {
            return LockHandle.current().orElseThrow().key();
        }
    }

    static class ConcatenatedArrayKey {
        @DistributedLock(name = "phone", key = "'phone:' + #phones")
        void save(long[] phones) {}
    }

    static class ComputedKeys {
        @DistributedLock(name = "stock", key = "#tenant == null ? #sku : {#tenant, #sku}")
        void composite(String tenant, String sku) {}

        @DistributedLock(name = "stock", key = "#hash")
        void hash(byte[] hash) {}

        @DistributedLock(name = "stock", keys = "#skus")
        void each(List<String> skus) {}

        @DistributedLock(name = "stock", key = "#skus.![trim()]")
        void projection(List<String> skus) {}
    }

    static class BeanInKey {
        @DistributedLock(name = "stock", key = "@tenants.current() + #sku")
        void write(String sku) {}
    }
}
