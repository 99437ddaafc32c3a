package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import com.zaxxer.hikari.HikariDataSource;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import java.io.IOException;
import java.net.URL;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Mockito;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;

/** What {@code distlock.txn.services} selects, and how the detailed properties override it. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class ServiceListTests {

    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withPropertyValues("spring.application.name=order");

    private final ApplicationContextRunner service = application.withPropertyValues(
            "distlock.txn.services=order, stock",
            "distlock.txn.secret=" + SECRET,
            "distlock.txn.http.targets.order.url=http://localhost:1",
            "distlock.txn.http.targets.stock.url=http://localhost:1");

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems");

    @AfterEach
    void resetLogger() {
        logger.setLevel(null);
    }

    @Test
    void selectsRemoteCallsTheServiceLogAndJoinedConnectionsWithoutJta() {
        service.withClassLoader(new FilteredClassLoader("jakarta.transaction")).run(context -> {
            DistributedTransactionProperties properties = context.getBean(DistributedTransactionProperties.class);

            assertThat(properties.log().scope()).isEqualTo(LogScope.SERVICE);
            assertThat(properties.lockWait()).hasSeconds(5);
            assertThat(properties.toString()).doesNotContain(SECRET);
            assertThat(context.getBean(BranchCaller.class).isTarget("stock")).isTrue();
            assertThat(context)
                    .hasBean("joinedConnections")
                    .hasSingleBean(HikariDataSource.class)
                    .hasSingleBean(JdbcTransactionManager.class);
        });
    }

    @Test
    void detailedPropertiesOverrideTheirPart() {
        service.withPropertyValues(
                        "distlock.txn.log.scope=shared", "distlock.txn.http.enabled=false", "distlock.txn.lock-wait=1s")
                .run(context -> {
                    DistributedTransactionProperties properties =
                            context.getBean(DistributedTransactionProperties.class);

                    assertThat(properties.log().scope()).isEqualTo(LogScope.SHARED);
                    assertThat(properties.lockWait()).hasSeconds(1);
                    assertThat(context).doesNotHaveBean(BranchCaller.class).hasBean("joinedConnections");
                });
    }

    @Test
    void propertiesOfAllModulesAreKnownInAShadedJar() {
        ClassLoader shaded = new ClassLoader(getClass().getClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                List<URL> files = Collections.list(super.getResources(name));
                if (name.endsWith("configuration-metadata.json")) {
                    files.removeIf(file -> !file.getPath().contains("/txn-autoconfigure/"));
                }
                return Collections.enumeration(files);
            }
        };
        ApplicationContextRunner runner = application.withClassLoader(shaded);

        runner.withPropertyValues("distlock.txn.http.enabled=false", "distlock.txn.messages.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
        runner.withPropertyValues("distlock.txn.timeot=5s")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("distlock.txn.timeot"));
    }

    @Test
    void jtaReplacesJoinedConnections() {
        service.withPropertyValues("distlock.txn.xa.enabled=true", "distlock.txn.http.keys.current=another-" + SECRET)
                .run(context -> assertThat(context)
                        .hasSingleBean(JtaTransactionManager.class)
                        .hasSingleBean(BranchCaller.class)
                        .doesNotHaveBean("joinedConnections"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "distlock.txn.services=order stock | distlock.txn.services contains 'order stock'",
                "distlock.txn.services=order，stock | distlock.txn.services contains 'order，stock'",
                "distlock.txn.services= | distlock.txn.secret is set, but distlock.txn.services is empty",
                "distlock.txn.secret= | no secret is set",
                "distlock.txn.secret=${MISSING_SECRET} | distlock.txn.secret has the placeholder",
                "distlock.txn.http.secret=another-0123456789abcdef0123456789abcdef | have different values",
                "distlock.txn.http.services=account | have different values",
                "distlock.txn.log.type=zookeeper | keeps the log in the service's database"
            })
    void contradictoryOrIncompleteSettingsFail(String property, String message) {
        service.withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void detailsWithoutTheSwitchFail() {
        application
                .withPropertyValues("distlock.txn.http.services=order, stock")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(CallProblem.NOT_ENABLED.tag())
                        .hasStackTraceContaining("distlock.txn.http.services is set"));
    }

    @Test
    void anotherDatabaseFailsAndNamesJta() throws SQLException {
        DataSource oracle = Mockito.mock(DataSource.class, Mockito.RETURNS_DEEP_STUBS);
        Mockito.when(oracle.getConnection().getMetaData().getDatabaseProductName())
                .thenReturn("Oracle");
        ApplicationContextRunner withOracle = service.withBean("reports", DataSource.class, () -> oracle)
                .withPropertyValues(
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true",
                        "spring.sql.init.mode=never");

        withOracle.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOfSatisfying(TransactionConfigurationException.class, failure -> {
                    assertThat(failure).hasMessageContaining("'reports' is not supported: Oracle");
                    assertThat(failure.action()).contains("distlock.txn.xa.enabled=true");
                }));
        withOracle
                .withPropertyValues("distlock.txn.xa.non-xa-data-sources=reports")
                .run(context -> assertThat(context.getBean("reports")).isSameAs(oracle));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = {HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class},
            excludeName = "org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration")
    static class Application {}
}
