package io.distlock.lock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.lock.interceptor.operation.LockOperationSource;
import io.distlock.lock.semaphore.DistributedSemaphore;
import io.distlock.spring.spel.ExpressionVariables;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.StringUtils;

/** {@link LockRequest} keeps its old constructors, so code that copies a request still compiles if it omits a new component. */
class LockRequestCopiesTests {

    /** Only a minimum hold time of zero can be combined with {@code keepIdle}. */
    private static final LockRequest FULL = new LockRequest(
            List.of(LockKey.of("stock")),
            LockMode.WRITE,
            Optional.of(Duration.ofSeconds(1)),
            Optional.of(Duration.ofSeconds(2)),
            Optional.of(Duration.ZERO),
            Optional.of(Duration.ofSeconds(3)),
            Optional.of(Duration.ofSeconds(4)),
            Optional.of(ReleaseTime.AFTER_METHOD));

    private final FakeLockManager engine = new FakeLockManager();

    @ParameterizedTest
    @MethodSource("components")
    void fixtureSetsEveryComponent(RecordComponent component) throws Exception {
        Method accessor = component.getAccessor();

        assertThat(accessor.invoke(FULL)).isNotEqualTo(accessor.invoke(LockRequest.of("other")));
    }

    @ParameterizedTest
    @MethodSource("components")
    void witherKeepsEveryComponent(RecordComponent component) throws Exception {
        String name = "with" + StringUtils.capitalize(component.getName());
        Method wither = Stream.of(LockRequest.class.getMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();

        assertThat(wither.invoke(FULL, valueOf(component))).isEqualTo(FULL);
    }

    @Test
    void configuredManagerKeepsEveryComponent() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(DistlockAutoConfiguration.class))
                .withPropertyValues("distlock.store=memory")
                .withBean(LockEngineCustomizer.class, () -> new LockEngineCustomizer() {
                    @Override
                    public LockManager manager(String name, LockManager manager) {
                        return engine;
                    }
                })
                .run(context -> context.getBean(LockManager.class).tryAcquire(FULL));

        assertThat(engine.last()).isEqualTo(FULL);
    }

    @Test
    void permitKeepsEveryComponentThatAppliesToSemaphores() {
        LockRequest exclusive = FULL.withMode(LockMode.EXCLUSIVE);

        DistributedSemaphore.create(engine, exclusive, 1)
                .acquireAsync()
                .toCompletableFuture()
                .cancel(false);

        assertThat(engine.last())
                .usingRecursiveComparison()
                .ignoringFields("keys", "waitTime", "keepIdle", "release")
                .isEqualTo(exclusive);
    }

    @Test
    void annotatedMethodGetsEveryComponentFromItsProperties() throws Exception {
        Map<String, Object> properties = new HashMap<>();
        for (RecordComponent component : components().toList()) {
            if (!component.getName().equals("keys")) {
                properties.put(propertyOf(component), valueOf(component));
            }
        }
        LockOperationSource source = new LockOperationSource(
                bind(properties)::settings,
                text -> text,
                (method, type) -> false,
                ExpressionVariables.of(new DefaultListableBeanFactory()),
                Problems.withDefaults());

        LockOperation operation = source.get(Stock.class.getMethod("reserve"), Stock.class);

        assertThat(operation.template().withRelease(operation.release())).isEqualTo(FULL);
    }

    @ParameterizedTest
    @MethodSource("durations")
    void propertiesCheckTheRangeOfEveryDuration(RecordComponent component) {
        assertThatThrownBy(() -> bind(Map.of(propertyOf(component), "-1s")))
                .rootCause()
                .hasMessageStartingWith(component.getName() + " of lock 'stock'");
    }

    static Stream<RecordComponent> components() {
        return Stream.of(LockRequest.class.getRecordComponents());
    }

    static Stream<RecordComponent> durations() {
        return components()
                .filter(component -> component.getGenericType().getTypeName().contains(Duration.class.getName()));
    }

    private static Object valueOf(RecordComponent component) throws ReflectiveOperationException {
        Object value = component.getAccessor().invoke(FULL);
        return value instanceof Optional<?> optional ? optional.orElseThrow() : value;
    }

    private static String propertyOf(RecordComponent component) {
        return "distlock.locks.stock."
                + component.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
    }

    private static DistlockProperties bind(Map<String, Object> properties) {
        return new Binder(new MapConfigurationPropertySource(properties))
                .bindOrCreate("distlock", DistlockProperties.class);
    }

    public static class Stock {

        @DistributedLock(name = "stock")
        public void reserve() {}
    }
}
