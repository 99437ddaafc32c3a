package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.consensus.autoconfigure.ConsensusProperties;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.autoconfigure.zookeeper.ZooKeeperLockProperties;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.DistributedTransactionProperties;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.cache.DistributedTransactionCacheAutoConfiguration;
import io.distlock.txn.autoconfigure.zookeeper.ZooKeeperLogProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;

@ExtendWith(OutputCaptureExtension.class)
class YamlSettingsTests {

    @ParameterizedTest
    @ValueSource(strings = {"1", "'yes'", "'on'", "'true '", ""})
    void switchesAreOn(String value) {
        YamlApplication.with("enabled: %1$s, txn: {enabled: %1$s }".formatted(value))
                .run(context ->
                        assertThat(context).hasSingleBean(LockEngines.class).hasSingleBean(TransactionEngines.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "'no'", "'OFF '"})
    void switchesAreOff(String value, CapturedOutput output) {
        YamlApplication.with("enabled: %1$s, txn.enabled: %1$s, consensus.enabled: %1$s".formatted(value))
                .run(context -> assertThat(context)
                        .doesNotHaveBean(LockEngines.class)
                        .doesNotHaveBean(TransactionEngines.class)
                        .doesNotHaveBean(ConsensusProperties.class));

        assertThat(output).contains("distlock.enabled is false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"enabled", "strict", "fail-fast", "txn.enabled", "txn.xa.enabled", "consensus.enabled"})
    void invalidBooleanFailsStartup(String name) {
        YamlApplication.with(name + ": 2").run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("Failed to bind properties under 'distlock." + name + "'")
                .hasStackTraceContaining("Invalid boolean value"));
    }

    @ParameterizedTest
    @CsvSource({"'', true", "1, true", "'\"on\"', true", "0, false", "'\"no\"', false"})
    void strictIsTrueUnlessItIsTurnedOff(String value, boolean isStrict) {
        YamlApplication.with("strict: %s , lease-tme: 5s".formatted(value))
                .run(context -> assertThat(context.getStartupFailure() != null).isEqualTo(isStrict));
    }

    @ParameterizedTest
    @CsvSource({"'', true", "1, true", "0, false"})
    void cachesFollowTheSameSpellings(String value, boolean isOn) {
        YamlApplication.with("txn.caches.enabled: %s ".formatted(value))
                .withConfiguration(AutoConfigurations.of(DistributedTransactionCacheAutoConfiguration.class))
                .run(context -> assertThat(context.getBeansOfType(DistributedTransactionCacheAutoConfiguration.class))
                        .hasSize(isOn ? 1 : 0));
    }

    @Test
    void integersAndDecimalDurationsBind() {
        YamlApplication.with("fail-fast: 1, wait-time: 1.5s, lease-time: 2min, consensus.bootstrap: 0")
                .withUserConfiguration(MoreProperties.class)
                .run(context -> {
                    DistlockProperties properties = context.getBean(DistlockProperties.class);
                    assertThat(properties.failFast()).isTrue();
                    assertThat(properties.waitTime()).hasMillis(1500);
                    assertThat(properties.leaseTime()).hasMinutes(2);
                    assertThat(context.getBean(ConsensusProperties.class).bootstrap())
                            .isFalse();
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"old | [a, b]", "[x, y, z] | \"a,b\"", "[x, y, z] | [a, b]"})
    void listsAndCommaSeparatedValuesOverrideEachOther(String overridden, String value) {
        String yaml =
                "zookeeper.connect-string: %1$s, txn.log.zookeeper.connect-string: %1$s, txn.local.excluded-managers: %1$s";
        YamlApplication.with(yaml.formatted(overridden), yaml.formatted(value))
                .withUserConfiguration(MoreProperties.class)
                .run(context -> {
                    assertThat(context.getBean(ZooKeeperLockProperties.class).connectString())
                            .containsExactly("a", "b");
                    assertThat(context.getBean(ZooKeeperLogProperties.class).connectString())
                            .containsExactly("a", "b");
                    assertThat(context.getBean(DistributedTransactionProperties.class)
                                    .local()
                                    .excludedManagers())
                            .containsOnly("a", "b");
                });
    }

    @Test
    void namesInAnyCaseShareOneEngine() {
        YamlApplication.with("store: MEMORY, txn.log.type: MEMORY")
                .withBean(MixedCase.class)
                .run(context -> {
                    context.getBean(MixedCase.class).run();
                    context.getBean(LockManager.class)
                            .acquire(LockRequest.of("other"))
                            .close();

                    assertThat(context.getBean(LockEngines.class).started()).containsOnlyKeys("memory");
                    assertThat(context.getBean(TransactionEngines.class).started())
                            .hasSize(1);
                });
    }

    @ParameterizedTest
    @CsvSource({
        "fencing.enabled, fencing.jdbc.enabled",
        "transaction.timeout, txn.timeout",
        "tnx.services, txn.services",
        "lease, lease-time",
        "lease.time, lease-time",
        "txn.http.targets.stock.uri, txn.http.targets.stock.url",
        "consensus.nodes.a.pasword, consensus.nodes.a.password"
    })
    void misspelledPropertyIsRejectedWithoutItsValue(String name, String nearest) {
        YamlApplication.with(name + ": hunter2")
                .withPropertyValues("distlock.txn.http.enabled=false")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll(
                                "distlock." + name + " is not",
                                "nearest name is distlock." + nearest + ".",
                                ConfigProblem.UNKNOWN_PROPERTY.tag())
                        .hasMessageNotContaining("hunter2"));
    }

    @ParameterizedTest
    @CsvSource({"txn.servces, txn.services", "key-prefix, key-prefix"})
    void listWithoutEffectIsOneRejection(String name, String nearest) {
        YamlApplication.with(name + ": [a, b]").run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageStartingWith("distlock." + name + "[*] is not")
                .hasMessageContaining("nearest name is distlock." + nearest));
    }

    @ParameterizedTest
    @CsvSource({
        "zookeeper.connecting-string, zookeeper.connect-string",
        "secret, txn.secret",
        "etcd.enabled, ''",
        "locks.stock.colour, locks.stock."
    })
    void otherUnknownPropertyWarnsWithoutItsValue(String name, String nearest, CapturedOutput output) {
        YamlApplication.with(name + ": hunter2")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .containsOnlyOnce("distlock." + name + " is not")
                .contains("nearest name is distlock." + nearest, ConfigProblem.UNUSED_PROPERTY.tag())
                .doesNotContain("hunter2");
    }

    @Test
    void misspelledVariablesAndSystemPropertiesWarn(CapturedOutput output) {
        withVariables("", "DISTLOCK_LEASE_TIMES=5s", "distlock.wait-tme=5s")
                .withSystemProperties("distlock.redis.port=1", "distlock.max-waiter=1")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .containsOnlyOnce(ConfigProblem.UNUSED_PROPERTY.tag())
                .contains(
                        "DISTLOCK_LEASE_TIMES is",
                        "distlock.wait-tme is",
                        "distlock.redis.port is",
                        "distlock.max-waiter is");
    }

    @Test
    void similarNameThatAnAnnotationReadsPasses() {
        YamlApplication.with("lease: 10s").withBean(OwnLease.class).run(context -> assertThat(context)
                .hasNotFailed());
    }

    @Test
    void validConfigurationIsNotReported() {
        withVariables(
                        "diagnostics.reject: config.unused-property, leaseTime: '${DISTLOCK_LEASE}', shared: 3s, wait_time: '${distlock.shared:1s}', leader: {}, txn.http.enabled: false, txn.http.keys.v1.2: x, txn.xa.sessions: 2, consensus.nodes: [{ssl.enabled: 1}], etcd.url: x",
                        "DISTLOCK_LEASE=9s",
                        "DISTLOCK_SECRET=x",
                        "DISTLOCK_REDIS_SERVICE_HOST=x",
                        "DISTLOCK_PORT=1",
                        "DISTLOCK_MAX_WAITERS=5",
                        "DISTLOCK_TXN_HTTP_TARGETS_STOCK_SERVICE_URL=x")
                .withSystemProperties("distlock.dev-servers.example=x", "distlock.redis.command-timeout=30s")
                .withBean(ThirdPartyProperties.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static ApplicationContextRunner withVariables(String yaml, String... variables) {
        return YamlApplication.with(yaml).withInitializer(context -> TestPropertyValues.of(variables)
                .applyTo(context.getEnvironment(), TestPropertyValues.Type.SYSTEM_ENVIRONMENT));
    }

    @EnableConfigurationProperties({
        ZooKeeperLockProperties.class,
        ZooKeeperLogProperties.class,
        ConsensusProperties.class
    })
    static class MoreProperties {}

    @ConfigurationProperties("distlock.etcd")
    static class ThirdPartyProperties {}

    static class OwnLease {
        @DistributedLock(name = "stock", leaseTime = "${distlock.lease}")
        public void run() {}
    }

    static class MixedCase {
        @DistributedLock(name = "stock", store = "Memory")
        @DistributedTransaction(log = "Memory")
        public void run() {}
    }
}
