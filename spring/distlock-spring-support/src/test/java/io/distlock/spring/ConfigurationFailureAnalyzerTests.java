package io.distlock.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Test;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.io.support.SpringFactoriesLoader;

class ConfigurationFailureAnalyzerTests {

    @Test
    void refusedSetUpComesWithItsAction() {
        FailureAnalysis analysis = new ConfigurationFailureAnalyzer()
                .analyze(new IllegalStateException(new ConfigurationException("no store", "add one")));

        assertThat(analysis.getDescription()).isEqualTo("no store");
        assertThat(analysis.getAction()).isEqualTo("add one");
    }

    @Test
    void isAskedBeforeTheAnalyzersOfSpringBoot() {
        assertThat(SpringFactoriesLoader.forDefaultResourceLocation()
                        .load(
                                FailureAnalyzer.class,
                                SpringFactoriesLoader.FailureHandler.logging(LogFactory.getLog(getClass()))))
                .first()
                .isInstanceOf(ConfigurationFailureAnalyzer.class);
    }
}
