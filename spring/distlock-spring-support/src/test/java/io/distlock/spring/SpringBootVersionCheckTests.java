package io.distlock.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;

/** The project {@code spring-boot-3} in {@code tests/documentation/src/it} runs the check on Spring Boot 3.5 itself. */
class SpringBootVersionCheckTests {

    @ParameterizedTest
    @ValueSource(strings = {"2.7.18", "3.0.0-M1", "3.4.9"})
    void olderVersionIsRejected(String version) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> SpringBootVersionCheck.check(version, true))
                .withMessageContainingAll("4.0 to 4.2", version);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"4.0.0", "4.3.0-SNAPSHOT", "10.0.0", "unknown"})
    void otherVersionsAreAccepted(String version) {
        assertThatNoException().isThrownBy(() -> SpringBootVersionCheck.check(version, false));
    }

    @Test
    void springBoot35NeedsTheAdapter() {
        assertThatNoException().isThrownBy(() -> SpringBootVersionCheck.check("3.5.16", true));
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> SpringBootVersionCheck.check("3.5.16", false))
                .withMessageContainingAll("need the adapter distlock-spring-boot3", "3.5.16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.distlock.lock.", "io.distlock.txn.", "io.distlock.consensus."})
    void eachStarterNeedsTheAdapter(String starter) {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> SpringBootVersionCheck.check("3.5.16", type -> type.startsWith(starter)));
    }

    @Test
    void consoleWithoutAStarterNeedsNoAdapter() {
        assertThatNoException()
                .isThrownBy(
                        () -> SpringBootVersionCheck.check("3.5.16", type -> type.startsWith("io.distlock.console.")));
    }

    @Test
    void springBoot4RejectsTheAdapter() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> SpringBootVersionCheck.check("4.2.0", true))
                .withMessageContainingAll("is for Spring Boot 3.5", "4.2.0");
    }

    @Test
    void everyApplicationHasTheCheck() {
        assertThat(new SpringApplication().getListeners()).hasAtLeastOneElementOfType(SpringBootVersionCheck.class);
    }
}
