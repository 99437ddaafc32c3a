package io.distlock.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildTests {

    @ParameterizedTest
    @CsvSource({"version, 1.2.0-SNAPSHOT", "maven, unknown", "boot, unknown", "absent, unknown"})
    void onlyFilteredValuesAreKnown(String key, String expected) {
        assertThat(Build.read("io/distlock/spring/sample-build.properties", key))
                .isEqualTo(expected);
    }

    @Test
    void buildWithoutTheResourceIsUnknown() {
        assertThat(Build.read("absent.properties", "version")).isEqualTo("unknown");
    }
}
