package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.spring.ConfigurationException;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A secret whose variable is not set would be its own placeholder, which everybody can read. */
class SecretPlaceholderTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    HttpBranchAutoConfiguration.class))
            .withPropertyValues(
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true",
                    "spring.application.name=shop",
                    "distlock.txn.http.enabled=true");

    @ParameterizedTest
    @CsvSource({
        "secret, ${ORDERS_PLATFORM_TXN_SHARED_SECRET_THAT_IS_NOT_SET}",
        "keys.new, ${ORDERS_PLATFORM_TXN_SHARED_SECRET_THAT_IS_NOT_SET}",
        "secret, 0123456789abcdef0123456789abcdef${ORDERS_PLATFORM_SUFFIX_THAT_IS_NOT_SET}"
    })
    void failsTheStart(String property, String value) {
        runner.withPropertyValues("distlock.txn.http." + property + "=" + value).run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("distlock.txn.http." + property + " has the placeholder ${ORDERS_PLATFORM_")
                .hasMessageNotContaining("0123456789abcdef"));
    }
}
