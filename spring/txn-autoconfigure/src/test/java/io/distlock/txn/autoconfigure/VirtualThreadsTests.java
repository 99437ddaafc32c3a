package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class VirtualThreadsTests {

    private final MockEnvironment environment = new MockEnvironment().withProperty("distlock.strict", "true");

    @ParameterizedTest
    @CsvSource({"true, 21, false", "true, 23, false", "true, 24, true", "false, 24, false"})
    void enginesUseThemOnlyWithoutPinning(String enabled, int jdk, boolean expected) {
        assertThat(threads(enabled, jdk).suitEngines()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "true, 21, 8, true",
        "true, 23, 8, true",
        "true, 17, 8, false",
        "true, 24, 8, false",
        "true, 21, 9, false",
        "false, 21, 8, false"
    })
    void pinningDriverOnlyWarns(
            String enabled, int jdk, int driver, boolean warns, @TempDir Path folder, CapturedOutput output)
            throws IOException {
        Path source = Files.writeString(
                folder.resolve("Constants.java"),
                "package com.mysql.cj; public class Constants { public static final String CJ_MAJOR_VERSION = \"%d\"; }"
                        .formatted(driver));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString()))
                .isZero();

        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
            threads(enabled, jdk).checkDriver(loader, ApplicationProblems.create(environment));
        }

        assertThat(output.getAll().contains(ConfigProblem.PINNING_DRIVER.tag())).isEqualTo(warns);
    }

    @Test
    void managedDriverAndNoDriverAreAccepted(CapturedOutput output) {
        threads("true", 21).checkDriver(getClass().getClassLoader(), ApplicationProblems.create(environment));
        threads("true", 21).checkDriver(ClassLoader.getPlatformClassLoader(), ApplicationProblems.create(environment));

        assertThat(output).doesNotContain(ConfigProblem.PINNING_DRIVER.tag());
    }

    private VirtualThreads threads(String enabled, int jdk) {
        return new VirtualThreads(environment.withProperty("spring.threads.virtual.enabled", enabled), jdk);
    }
}
