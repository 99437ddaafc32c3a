package io.distlock.deployed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.DistlockDisabledAutoConfiguration;
import io.distlock.spring.settings.BuildTimeSettings;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.DistributedTransactionDisabledAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.idempotency.IdempotencyAutoConfiguration;
import io.distlock.txn.autoconfigure.xa.DistributedTransactionXaAutoConfiguration;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.mock.env.MockEnvironment;

@ExtendWith(OutputCaptureExtension.class)
class BuildTimeSettingsTests {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # at build time          | at run time                                  | annotations | result
            enabled=false            | enabled=true                                 | true  | fails
            enabled=false            | enabled=true                                 | false | warns
            enabled=true             | enabled=false                                | true  | warns
            enabled=true             | enabled=yes store=jdbc                       | true  | silent
            enabled=true             | fencing.jdbc.enabled=true                    | true  | fails
            enabled=true             | consensus.enabled=false                      | true  | warns
            txn.enabled=false        | txn.enabled=true                             | true  | fails
            txn.enabled=false        | txn.services=shop txn.xa.enabled=${UNSET}    | false | fails
            txn.enabled=false        | txn.services=shop txn.enabled=false          | true  | silent
            txn.services=            | txn.services[0]=stock                        | true  | fails
            txn.services=            | txn.services=SHOP                            | false | fails
            txn.services=            | txn.services=stock                           | false | warns
            txn.services=${UNSET}    | txn.services=shop,stock                      | true  | silent
            txn.services=shop        | txn.services=shop txn.xa.enabled=true        | true  | warns
            txn.http.enabled=true    | txn.services=shop                            | true  | silent
            txn.xa.enabled=false     | txn.xa.enabled=true                          | true  | warns
            txn.enabled=true         | txn.idempotency.enabled=true                 | true  | fails
            txn.enabled=true         | txn.messages.enabled=true                    | true  | warns
            txn.enabled=true         | txn.messages.enabled=${UNSET}                | true  | silent
            txn.caches.enabled=false | txn.caches.enabled=true                      | true  | warns
            txn.enabled=true         | txn.http.server.tomcat-command-threads=false | true  | warns
            txn.xa.enabled=true txn.http.enabled=true | txn.services=shop           | true  | warns
            """)
    void startupFailsOnlyIfAGuaranteeIsLost(
            String built, String deployed, boolean annotations, String result, CapturedOutput output) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        AnnotatedBeanDefinitionReader reader = new AnnotatedBeanDefinitionReader(beans, configure(beans, built));
        reader.setBeanNameGenerator(FullyQualifiedAnnotationBeanNameGenerator.INSTANCE);
        reader.register(
                annotations ? Annotated.class : Object.class,
                SimpleDriverDataSource.class,
                TransactionEngines.class,
                DistlockAutoConfiguration.class,
                DistlockDisabledAutoConfiguration.class,
                DistributedTransactionAutoConfiguration.class,
                DistributedTransactionDisabledAutoConfiguration.class,
                DistributedTransactionXaAutoConfiguration.class,
                IdempotencyAutoConfiguration.class);
        BuildTimeSettings settings = BuildTimeSettings.of(beans);
        configure(beans, deployed + " strict=true");

        if (result.equals("fails")) {
            assertThatThrownBy(() -> settings.postProcessBeanFactory(beans))
                    .hasMessageContaining(ConfigProblem.AOT_FEATURE_MISSING.tag());
        } else {
            settings.postProcessBeanFactory(beans);
            assertThat(output.getAll().contains(ConfigProblem.AOT_SETTING_IGNORED.tag()))
                    .isEqualTo(result.equals("warns"));
        }
    }

    private static Environment configure(DefaultListableBeanFactory beans, String properties) {
        MockEnvironment environment = new MockEnvironment().withProperty("spring.application.name", "shop");
        TestPropertyValues.of(Stream.of(properties.split(" ")).map(property -> "distlock." + property))
                .applyTo(environment);
        beans.destroySingleton("environment");
        beans.registerSingleton("environment", environment);
        return environment;
    }

    static class Annotated {

        @DistributedLock
        @DistributedTransaction
        @Idempotent(key = "#id")
        public void order(String id) {}
    }
}
