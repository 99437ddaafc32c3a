package io.distlock.txn.autoconfigure.testcontext;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;

/** The module adoption-tests runs whole applications with these defaults. */
@Tag("slow")
class TestDefaultsTests {

    private static final String SERVICES = "distlock.txn.services";
    private static final String HTTP = "distlock.txn.http.enabled";
    private static final String LOG_TYPE = "distlock.txn.log.type";

    private final MockEnvironment environment = new MockEnvironment();

    @TempDir
    private Path directory;

    @Test
    void listedServiceRunsAloneIfItsSecretIsNotSet() {
        environment.withProperty(SERVICES, "order, stock").setProperty("distlock.txn.secret", "${DISTLOCK_SECRET}");

        apply(getClass().getClassLoader());

        assertThat(environment.getProperty(HTTP)).isEqualTo("false");
        assertThat(environment.getProperty(LOG_TYPE)).isEqualTo("memory");
    }

    @Test
    @ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
    void defaultsAreReportedOnlyInAContextWithTransactions(CapturedOutput output) {
        ApplicationContextRunner slice = new ApplicationContextRunner()
                .withPropertyValues(SERVICES + "=order, stock")
                .withInitializer(context -> context.addBeanFactoryPostProcessor(new TestDefaults(context)));

        slice.run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain(TransactionProblem.TEST_DEFAULTS.tag());

        slice.withConfiguration(AutoConfigurations.of(DistributedTransactionAutoConfiguration.class))
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).containsOnlyOnce(TransactionProblem.TEST_DEFAULTS.tag());
    }

    @ParameterizedTest
    @ValueSource(strings = {"distlock.txn.secret", "distlock.txn.http.keys.first"})
    void serviceWithASecretRunsAsInProduction(String property) {
        environment.withProperty(SERVICES, "order, stock").withProperty(property, "${DISTLOCK_SECRET}");
        environment.setProperty("DISTLOCK_SECRET", "s".repeat(32));

        apply(getClass().getClassLoader());

        assertThat(environment.getPropertySources()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    void explicitTransportSettingDisablesAllDefaults(String enabled) {
        environment.withProperty(SERVICES, "order, stock").setProperty(HTTP, enabled);

        apply(getClass().getClassLoader());

        assertThat(environment.getPropertySources()).hasSize(1);
    }

    @Test
    void explicitLogKeepsItsScope() {
        environment.withProperty(SERVICES, "order, stock").setProperty(LOG_TYPE, "jdbc");

        apply(getClass().getClassLoader());

        assertThat(environment.getProperty(HTTP)).isEqualTo("false");
        assertThat(environment.getProperty("distlock.txn.log.scope")).isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "application.properties | distlock.txn.services=order, stock",
                "config/application.yaml | distlock.txn.services: [order, stock]"
            })
    void takesTheServicesFromAHiddenFile(String file, String content) throws IOException {
        applyWithHidden(file, content);

        assertThat(environment.getProperty(SERVICES)).isEqualTo("order,stock");
        assertThat(environment.getProperty(HTTP)).isEqualTo("false");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "distlock.txn.http.services: order, stock",
                "{spring.config.activate.on-profile: production, distlock.txn.services: order}",
                "version: @project.version@"
            })
    void changesNothingForOtherApplications(String content) throws IOException {
        applyWithHidden("application.yml", content);

        assertThat(environment.getPropertySources()).hasSize(1);
    }

    @Test
    void emptyListOverridesAHiddenFile() throws IOException {
        environment.setProperty(SERVICES, "");

        applyWithHidden("application.yml", "distlock.txn.services: order");

        assertThat(environment.getPropertySources()).hasSize(1);
    }

    private void applyWithHidden(String file, String content) throws IOException {
        URL[] classPath = {root("test", file, ""), root("main", file, content)};
        try (URLClassLoader loader = new URLClassLoader(classPath, null)) {
            apply(loader);
        }
    }

    private URL root(String name, String file, String content) throws IOException {
        Path root = directory.resolve(name);
        Files.createDirectories(root.resolve("config"));
        Files.writeString(root.resolve(file), content);
        return root.toUri().toURL();
    }

    private void apply(ClassLoader loader) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.setEnvironment(environment);
            context.setClassLoader(loader);
            new TestDefaults(context).postProcessBeanDefinitionRegistry(context);
        }
    }
}
