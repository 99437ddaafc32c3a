package io.distlock.lock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.autoconfigure.redis.DistlockRedisAutoConfiguration;
import io.distlock.lock.autoconfigure.zookeeper.DistlockZooKeeperAutoConfiguration;
import io.distlock.lock.autoconfigure.zookeeper.ZooKeeperConnectionDetails;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Settings that seem to configure the locks, but have no effect. No test takes a lock, so nothing connects to a server. */
@Tag("slow")
class IneffectiveSettingsTests {

    private static final String BLANK_CONNECT_STRING = "distlock.zookeeper.connect-string=${NO_SUCH_VARIABLE:}";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistlockAutoConfiguration.class,
                    DataRedisAutoConfiguration.class,
                    DistlockRedisAutoConfiguration.class,
                    DistlockZooKeeperAutoConfiguration.class));

    @ParameterizedTest
    @CsvSource({
        "distlock.redis.host, spring.data.redis.host",
        "distlock.redis.cluster.nodes[0], spring.data.redis.cluster.nodes",
        "distlock.zookeeper.address, distlock.zookeeper.connect-string",
        "distlock.zookeeper.connectionString, distlock.zookeeper.connect-string",
        "distlock.lock-key-prefix, distlock.key-prefix",
        "distlock.acquire-timeout, distlock.wait-time",
        "distlock.locks.stock.expire, distlock.locks.<name>.lease-time"
    })
    void foreignPropertyIsRejectedWithoutItsValue(String name, String replacement) {
        assertRejected(
                runner.withPropertyValues(name + "=secret"),
                ConfigProblem.FOREIGN_PROPERTY,
                name.replace("[0]", "[*]"),
                "Set " + replacement + " instead");
    }

    @ParameterizedTest
    @CsvSource({
        "DISTLOCK_REDIS_URL, spring.data.redis.url",
        "DISTLOCK_ZOOKEEPER_SERVERS, distlock.zookeeper.connect-string"
    })
    void foreignVariableIsRejectedWithoutItsValue(String name, String replacement) {
        assertRejected(
                withVariables(name + "=secret"),
                ConfigProblem.FOREIGN_PROPERTY,
                name,
                "Set " + replacement + " instead");
    }

    @Test
    void foreignVariableThatAPropertyRefersToPasses() {
        assertStarts(
                withVariables("DISTLOCK_REDIS_URL=redis://redis-1:6379")
                        .withPropertyValues("spring.data.redis.url=${DISTLOCK_REDIS_URL}"),
                "redis");
    }

    @ParameterizedTest
    @ValueSource(classes = {Annotated.class, Inheriting.class, Composed.class, Reading.class, Binding.class})
    void foreignPropertyThatABeanUsesPasses(Class<?> bean) {
        assertStarts(runner.withBean(bean).withPropertyValues("distlock.acquire-timeout=1s"), "redis");
    }

    @Test
    void ownNameInAnAnnotationPasses() {
        assertStarts(runner.withBean(OwnName.class).withPropertyValues("distlock.own-name=1s"), "redis");
    }

    @Test
    void foreignPropertyPassesWithoutLocks() {
        runner.withPropertyValues("distlock.enabled=false", "distlock.redis.host=redis-1")
                .withConfiguration(AutoConfigurations.of(DistlockDisabledAutoConfiguration.class))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISTLOCK_REDIS", "DISTLOCK_ZOOKEEPER"})
    void variablesOfAKubernetesServicePass(String service) {
        String[] variables = Stream.of(
                        "_SERVICE_HOST=10.0.0.11",
                        "_SERVICE_PORT=6379",
                        "_SERVICE_PORT_CLIENT=6379",
                        "_PORT=tcp://10.0.0.11:6379",
                        "_PORT_6379_TCP=tcp://10.0.0.11:6379",
                        "_PORT_6379_TCP_PROTO=tcp",
                        "_PORT_6379_TCP_PORT=6379",
                        "_PORT_6379_TCP_ADDR=10.0.0.11")
                .map(service::concat)
                .toArray(String[]::new);

        assertStarts(
                withVariables(variables)
                        .withPropertyValues(
                                "spring.data.redis.host=distlock-redis", "distlock.diagnostics.reject=config.*"),
                "redis");
    }

    @Test
    void localRedisPasses() {
        assertStarts(runner, "redis");
        assertStarts(runner.withPropertyValues("spring.data.redis.host=localhost"), "redis");
    }

    @ParameterizedTest
    @ValueSource(strings = {"host=localhost", "host=${NO_SUCH_VARIABLE:127.0.0.1}", "url=redis://localhost:6380"})
    void oldVariableIsRejectedIfAFileLeadsToLocalhost(String address) {
        assertRejected(
                withVariables("SPRING_REDIS_HOST=redis-1").withPropertyValues("spring.data.redis." + address),
                ConfigProblem.OLD_REDIS_PROPERTY,
                "spring.redis.host",
                "SPRING_DATA_REDIS_");
    }

    @ParameterizedTest
    @ValueSource(strings = {"${SPRING_REDIS_HOST:localhost}", "redis-2"})
    void oldVariablePassesIfAFileLeadsToAnotherHost(String host) {
        assertStarts(
                withVariables("SPRING_REDIS_HOST=redis-1").withPropertyValues("spring.data.redis.host=" + host),
                "redis");
    }

    @Test
    void oldAddressPassesIfAVariableSelectsLocalhost() {
        assertStarts(withVariables("SPRING_REDIS_HOST=redis-1", "SPRING_DATA_REDIS_HOST=localhost"), "redis");
        assertStarts(
                withVariables("SPRING_DATA_REDIS_HOST=localhost").withPropertyValues("spring.redis.host=redis-1"),
                "redis");
    }

    @Test
    void serviceConnectionsPass() {
        DataRedisConnectionDetails container = new DataRedisConnectionDetails() {
            @Override
            public Standalone getStandalone() {
                return Standalone.of("localhost", 6379);
            }
        };

        assertStarts(
                withVariables("SPRING_REDIS_HOST=redis-1")
                        .withPropertyValues("spring.data.redis.host=localhost")
                        .withBean(DataRedisConnectionDetails.class, () -> container),
                "redis");
        assertStarts(
                runner.withPropertyValues(BLANK_CONNECT_STRING)
                        .withBean(ZooKeeperConnectionDetails.class, () -> () -> "zk-1:2181"),
                "zookeeper");
    }

    @Test
    void blankConnectStringIsRejectedUnlessTheStoreIsChosen() {
        ApplicationContextRunner blank = runner.withPropertyValues(BLANK_CONNECT_STRING);

        assertRejected(blank, ConfigProblem.IGNORED_CONNECT_STRING, "connect-string is blank", "distlock.store");
        assertRejected(withVariables("DISTLOCK_ZOOKEEPER_CONNECT_STRING="), ConfigProblem.IGNORED_CONNECT_STRING);
        assertStarts(blank.withPropertyValues("distlock.store=redis"), "redis");
        assertStarts(blank.withBean(LockStoreReplacement.class, () -> type -> new MemoryLockStoreFactory()), "redis");
    }

    @Test
    void connectStringWithoutCuratorIsRejectedUnlessTheStoreIsChosen() {
        ApplicationContextRunner withoutCurator = runner.withClassLoader(
                        new FilteredClassLoader(CuratorFramework.class))
                .withPropertyValues("distlock.zookeeper.connect-string=zk-1:2181");

        assertRejected(withoutCurator, ConfigProblem.IGNORED_CONNECT_STRING, "needs Curator");
        assertStarts(withoutCurator.withPropertyValues("distlock.store=redis"), "redis");
    }

    /** The variables precede the runner's properties, as they precede a file. */
    private ApplicationContextRunner withVariables(String... assignments) {
        Map<String, Object> variables = Stream.of(assignments)
                .map(assignment -> assignment.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        return runner.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables)));
    }

    private static void assertRejected(ApplicationContextRunner application, Problem problem, String... texts) {
        application.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .message()
                .containsOnlyOnce(problem.tag())
                .doesNotContain("secret")
                .satisfies(message -> assertThat(texts).allMatch(message::contains)));
    }

    private static void assertStarts(ApplicationContextRunner application, String store) {
        application.run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context.getBean(LockEngines.class).nameOf("")).isEqualTo(store);
            assertThat(context.getBean(LockEngines.class).started()).isEmpty();
        });
    }

    static class OwnName {
        @DistributedLock(name = "stock", waitTime = "${distlock.own-name}")
        public void run() {}
    }

    static class Annotated {
        @DistributedLock(name = "stock", waitTime = "${distlock.acquire-timeout:5s}")
        public void run() {}
    }

    static class Inheriting extends Annotated {}

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedLock(name = "stock", waitTime = "${distlock.acquire-timeout}")
    @interface StockLock {}

    static class Composed {
        @StockLock
        public void run() {}
    }

    record Reading(Environment environment) {
        String timeout() {
            return environment.getRequiredProperty("distlock.acquire-timeout");
        }
    }

    @ConfigurationProperties("distlock")
    static class Binding {
        public void setAcquireTimeout(String timeout) {}
    }
}
