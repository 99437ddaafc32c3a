package io.distlock.lock.autoconfigure.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.autoconfigure.LockStoreFactory;
import io.distlock.lock.autoconfigure.Refusals;
import io.distlock.lock.memory.MemoryLockStore;
import io.distlock.spring.ConfigurationException;
import io.lettuce.core.RedisURI;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.ReactiveRedisConnectionFactory;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import redis.clients.jedis.util.Pool;

/** Which servers are chosen, and what is refused; without any server. */
@Tag("slow")
class RedisServerLookupTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(DistlockAutoConfiguration.class, DistlockRedisAutoConfiguration.class));

    private final ApplicationContextRunner two = runner.withBean("one", LettuceConnectionFactory.class, () -> server(1))
            .withBean("two", LettuceConnectionFactory.class, () -> server(2));

    /** With the factory that Spring Boot makes where the application has none. */
    private final ApplicationContextRunner boot =
            runner.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class));

    @Test
    void schemeOfTheUrlEnablesTls() {
        ApplicationContextRunner ambiguous =
                two.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class));

        ambiguous
                .withPropertyValues("spring.data.redis.url=rediss://user:secret@redis-3:6380")
                .run(context -> assertThat(uri(context).isSsl()).isTrue());
        ambiguous
                .withPropertyValues("spring.data.redis.url=redis://user:secret@redis-3:6380")
                .run(context -> assertThat(uri(context).isSsl()).isFalse());
    }

    /** Only validates the store, so nothing connects to the default address. */
    @ParameterizedTest
    @CsvSource({
        "spring.redis.host=redis-1, true",
        "spring.redis.host=${spring.redis.host:localhost}, true",
        "spring.redis.url=redis://localhost:6379, false",
        "spring.redis.host=redis-1 spring.data.redis.port=6379, true",
        "spring.redis.host=redis-1 spring.data.redis.port=6380, true",
        "spring.redis.port=6380 spring.data.redis.port=6380, false",
        "spring.redis.host=redis-1 spring.data.redis.host=127.0.0.1, false",
        "spring.redis.url=redis://:secret@localhost:6379/0, false",
        "spring.redis.host=, false",
        "spring.redis.port=6380, false",
        "spring.redis.url=redis://localhost:6380, false",
        "spring.redis.host=${UNRESOLVED}, true",
        "spring.redis.host=localhost spring.redis.port=6379, false",
        "spring.redis.url=redis://:secret@redis-1, true",
        "spring.redis.cluster.nodes[0]=redis-1:7000, true",
        "spring.redis.sentinel.nodes=redis-1:26379, true",
        "spring.redis.redisson.file=classpath:redisson.yml, false",
        "spring.redis.host=redis-1 spring.data.redis.host=redis-1, false"
    })
    void addressUnderTheOldPrefixIsRejected(String properties, boolean reported) {
        boot.withBean("local", MemoryLockStore.class, MemoryLockStore::create)
                .withPropertyValues("distlock.store=local")
                .withPropertyValues(properties.split(" "))
                .run(context -> {
                    String failure =
                            String.valueOf(catchThrowable(context.getBean(RedisLockStoreFactory.class)::validate));

                    assertThat(failure.contains(ConfigProblem.OLD_REDIS_PROPERTY.tag()))
                            .isEqualTo(reported);
                    assertThat(failure).doesNotContain("secret");
                });
    }

    @Test
    void addressUnderTheOldPrefixFailsStartupOnlyIfLocksUseRedis() {
        ApplicationContextRunner old = boot.withPropertyValues("spring.redis.host=redis-1");

        old.run(context ->
                assertThat(context).getFailure().hasStackTraceContaining(ConfigProblem.OLD_REDIS_PROPERTY.tag()));
        old.withBean("local", MemoryLockStore.class, MemoryLockStore::create)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void addressUnderTheOldPrefixPassesIfTheApplicationChoosesItsServer() {
        ApplicationContextRunner old = boot.withPropertyValues("spring.redis.host=redis-1");
        DataRedisConnectionDetails container = new DataRedisConnectionDetails() {
            @Override
            public Standalone getStandalone() {
                return Standalone.of("localhost", 6379);
            }
        };

        old.withBean(LettuceConnectionFactory.class, () -> server(1))
                .run(context -> assertThat(context).hasNotFailed());
        old.withBean(DataRedisConnectionDetails.class, () -> container)
                .run(context -> assertThat(context).hasNotFailed());
        old.withBean("sidecar", LettuceConnectionFactory.class, () -> new LettuceConnectionFactory())
                .withPropertyValues("distlock.redis.connection-factory=sidecar")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void defaultAddressIsRejectedAlongsideARedissonClientForAnotherServer() {
        boot.withBean(RedissonClient.class, () -> redisson("redis://redis-1:6379"))
                .run(context -> refusal(context).contains("spring.data.redis.host"));
        boot.withBean(RedissonClient.class, () -> redisson("redis://127.0.0.1:6379"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void mockedRedissonClientNamesNoServer() {
        record Factory(RedissonClient redisson) {}

        assertThat(RedissonServers.of(new Factory(redisson("redis://redis-1:6379"))))
                .isPresent();
        assertThat(RedissonServers.of(new Factory(mock(RedissonClient.class)))).isEmpty();
    }

    @Test
    void addressMustBeSetAlongsideAJedisPool() {
        ApplicationContextRunner jedis = boot.withBean(Pool.class, () -> mock(Pool.class));

        jedis.run(context -> refusal(context).contains("spring.data.redis.host"));
        jedis.withPropertyValues("spring.data.redis.host=redis-1")
                .run(context -> assertThat(uri(context).getHost()).isEqualTo("redis-1"));
    }

    @Test
    void onlyFactoryMakesRedisTheDefault() {
        runner.withBean(LettuceConnectionFactory.class, () -> server(1))
                .run(context -> assertThat(context.getBean(LockEngines.class).nameOf(""))
                        .isEqualTo("redis"));
    }

    @ParameterizedTest
    @CsvSource({"distlock.redis.command-timeout=2s, true", "distlock.redis.batching=false, false"})
    void batchingCanBeDisabled(String property, boolean together) {
        runner.withBean(LettuceConnectionFactory.class, () -> server(1))
                .withPropertyValues(property)
                .run(context -> {
                    try (LockStoreFactory.Created created =
                            context.getBean(RedisLockStoreFactory.class).create()) {
                        assertThat(created.store()
                                        .takesTogether(List.of(LockKey.of("stock", 1), LockKey.of("stock", 2))))
                                .isEqualTo(together);
                    }
                });
    }

    @Test
    void withoutFactoryTheStartFails() {
        runner.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("there is no Redis connection factory"));
    }

    @Test
    void namedFactoryIsUsed() {
        two.withPropertyValues("distlock.redis.connection-factory=two")
                .run(context -> assertThat(uri(context).getPort()).isEqualTo(2));
    }

    @Test
    void primaryFactoryIsUsed() {
        runner.withBean("one", LettuceConnectionFactory.class, () -> server(1))
                .withBean(
                        "two",
                        LettuceConnectionFactory.class,
                        () -> server(2),
                        definition -> definition.setPrimary(true))
                .run(context -> assertThat(uri(context).getPort()).isEqualTo(2));
    }

    @Test
    void severalFactoriesWithoutChoiceAreRefused() {
        two.run(context -> refusal(context).contains("distlock.redis.connection-factory"));
    }

    @Test
    void severalFactoriesGiveWayToTheAddressThatIsSet() {
        two.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
                .withPropertyValues("spring.data.redis.host=redis-3", "spring.data.redis.client-name=orders")
                .run(context -> {
                    assertThat(uri(context).getHost()).isEqualTo("redis-3");
                    assertThat(uri(context).getClientName()).isEqualTo("orders");
                });
    }

    @Test
    void unknownFactoryIsRefused() {
        two.withPropertyValues("distlock.redis.connection-factory=three")
                .run(context -> refusal(context).contains("one, two"));
    }

    /** Spring Boot makes a factory for its default address beside it. */
    @Test
    void reactiveFactoryOfTheApplicationIsUsed() {
        boot.withBean("own", ReactiveRedisConnectionFactory.class, () -> server(7))
                .run(context -> assertThat(uri(context).getPort()).isEqualTo(7));
    }

    @Test
    void factoryOfSpringBootIsUsed() {
        boot.run(context -> assertThat(uri(context).getHost()).isEqualTo("localhost"));
    }

    @Test
    void onlyAnAddressThatNobodySetIsADefault() {
        boot.run(context -> assertThat(lookup(context).isDefaultAddress()).isTrue());
        boot.withPropertyValues("spring.data.redis.host=localhost")
                .run(context -> assertThat(lookup(context).isDefaultAddress()).isFalse());
        runner.withBean(LettuceConnectionFactory.class, () -> server(1))
                .run(context -> assertThat(lookup(context).isDefaultAddress()).isFalse());
    }

    @Test
    void jedisTellsItsServer() {
        RedisStandaloneConfiguration server = new RedisStandaloneConfiguration("redis-1", 6380);
        server.setPassword("secret");
        server.setDatabase(3);

        runner.withBean(JedisConnectionFactory.class, () -> new JedisConnectionFactory(server))
                .run(context -> {
                    RedisURI uri = uri(context);
                    assertThat(uri.getHost()).isEqualTo("redis-1");
                    assertThat(uri.getPort()).isEqualTo(6380);
                    assertThat(uri.getDatabase()).isEqualTo(3);
                    assertThat(uri.getCredentialsProvider()
                                    .resolveCredentials()
                                    .block()
                                    .getPassword())
                            .containsExactly("secret".toCharArray());
                });
    }

    @Test
    void certificatesOfJedisAreRefused() {
        runner.withBean(JedisConnectionFactory.class, RedisServerLookupTests::jedisWithCertificates)
                .run(context -> refusal(context).contains("spring.data.redis.host"));
    }

    @Test
    void certificatesOfJedisComeFromTheSettingsThatNameThem() {
        runner.withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
                .withPropertyValues(
                        "spring.data.redis.client-type=jedis",
                        "spring.data.redis.host=redis-1",
                        "spring.data.redis.ssl.enabled=true")
                .run(context -> {
                    assertThat(context).hasSingleBean(JedisConnectionFactory.class);
                    assertThat(uri(context).isSsl()).isTrue();
                });
    }

    @Test
    void factoryThatTellsNothingIsRefused() {
        runner.withBean(RedisConnectionFactory.class, () -> mock(RedisConnectionFactory.class))
                .run(context -> refusal(context).contains("spring.data.redis.host", "spring.data.redis.password"));
    }

    @Test
    void factoryThatTellsNothingIsRefusedWithLazyInitializationToo() {
        runner.withBean(RedisConnectionFactory.class, () -> mock(RedisConnectionFactory.class))
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> refusal(context).contains("spring.data.redis.host"));
    }

    @Test
    void defaultAddressIsNoReasonToKeepLocksThere() {
        boot.withBean(RedisConnectionFactory.class, () -> mock(RedisConnectionFactory.class))
                .run(context -> refusal(context).contains("spring.data.redis.host"));
    }

    @Test
    void withoutLettuceTheStartFails() {
        runner.withClassLoader(new FilteredClassLoader("io.lettuce"))
                .withBean(JedisConnectionFactory.class, JedisConnectionFactory::new)
                .run(context ->
                        refusal(context).contains("io.lettuce:lettuce-core", "spring.data.redis.client-type=jedis"));
    }

    @Test
    void fixedNodesAreRefused() {
        RedisStaticMasterReplicaConfiguration nodes = new RedisStaticMasterReplicaConfiguration("redis-1", 6379);

        runner.withBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory(nodes))
                .run(context -> Refusals.of(context).hasMessageContaining("redis-1:6379"));
    }

    @Test
    void withoutSpringDataRedisThereIsNoSuchStore() {
        runner.withPropertyValues("distlock.store=memory")
                .withClassLoader(new FilteredClassLoader(RedisConnectionFactory.class))
                .run(context -> assertThat(context)
                        .doesNotHaveBean("redisLockStoreFactory")
                        .hasSingleBean(LockManager.class));
    }

    private static RedissonClient redisson(String address) {
        Config config = new Config();
        config.useSingleServer().setAddress(address);
        RedissonClient client = mock(RedissonClient.class);
        when(client.getConfig()).thenReturn(config);
        return client;
    }

    private static LettuceConnectionFactory server(int port) {
        return new LettuceConnectionFactory("localhost", port);
    }

    private static JedisConnectionFactory jedisWithCertificates() {
        return new JedisConnectionFactory(
                new RedisStandaloneConfiguration("redis-1"),
                JedisClientConfiguration.builder()
                        .useSsl()
                        .sslSocketFactory((SSLSocketFactory) SSLSocketFactory.getDefault())
                        .build());
    }

    private static RedisURI uri(AssertableApplicationContext context) {
        return RedisUris.of(lookup(context).find()).get(0);
    }

    private static RedisServerLookup lookup(AssertableApplicationContext context) {
        ConfiguredRedisServers configured = new ConfiguredRedisServers(context, context.getEnvironment());
        String name = context.getEnvironment().getProperty("distlock.redis.connection-factory");
        ConnectionFactoryChoice choice = new ConnectionFactoryChoice(
                name, configured, context.getSourceApplicationContext().getBeanFactory());
        return new RedisServerLookup(choice, configured);
    }

    private static AbstractStringAssert<?> refusal(AssertableApplicationContext context) {
        return Refusals.of(context)
                .extracting(failure -> ((ConfigurationException) failure).action())
                .asString();
    }
}
