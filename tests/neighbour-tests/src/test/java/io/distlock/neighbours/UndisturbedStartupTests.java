package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.distlock.devservers.TestTimeout;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.Filter;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.TomcatEmbeddedWebappClassLoader;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/** Web applications without prepared branches, which distlock's work during startup must not disturb. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class UndisturbedStartupTests {

    private final String url = "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
    private final AtomicInteger logins = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"false, true", "true, true", "false, false"})
    void startupDoesNotWaitForALoginThatNeedsALazyBean(boolean isJta, boolean inFilter, CapturedOutput output) {
        Logger listings = (Logger) LoggerFactory.getLogger("io.distlock.txn.autoconfigure.StartupListings");
        listings.setLevel(Level.INFO);

        try {
            application(isJta)
                    .withUserConfiguration(inFilter ? QueryingFilter.class : QueryingBean.class)
                    .run(context -> assertThat(context).hasNotFailed());
        } finally {
            listings.setLevel(null);
        }

        assertThat(output.getAll().lines()).noneMatch(line -> line.contains("slow or unavailable"));
    }

    @ParameterizedTest
    @CsvSource({"false, spring.context.exit", "true, spring.context.checkpoint"})
    void runThatStopsOnRefreshDoesNotConnect(boolean isJta, String property) throws Exception {
        imitate(property, application(isJta), () -> assertThat(logins).hasValue(0));
    }

    @Test
    void checkpointFindsOnlyTheConnectionsOfTheApplication() throws Exception {
        JdbcTemplate observer = new JdbcTemplate(driver(url));

        imitate(
                "spring.context.checkpoint",
                application(false).withUserConfiguration(QueryingBean.class),
                () -> await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(observer.queryForList(
                                "SELECT session_id FROM information_schema.sessions WHERE session_id <> SESSION_ID()"))
                        .hasSize(1)));
    }

    @Test
    void sessionsHaveMetersAlthoughStartupCodeRanSql() {
        application(false).withUserConfiguration(QueryingBean.class).run(context -> assertThat(
                        context.getBean(MeterRegistry.class)
                                .get("hikaricp.connections")
                                .gauges())
                .extracting(gauge -> gauge.getId().getTag("pool"))
                .anyMatch(pool -> pool.endsWith("distlock-txn-sessions")));
    }

    /** Tomcat reports such threads as a memory leak when it stops. */
    @Test
    void noThreadHasTheClassLoaderOfTomcat() {
        application(false).withUserConfiguration(QueryingFilter.class).run(context -> {
            ClassLoader tomcat = context.getServletContext().getClassLoader();

            assertThat(tomcat).isInstanceOf(TomcatEmbeddedWebappClassLoader.class);
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> thread.getName().contains("distlock-"))
                    .noneMatch(thread -> tomcat.equals(thread.getContextClassLoader()));
        });
    }

    /** Spring reads the property when it initializes its class, so this JVM does not stop. */
    private static void imitate(
            String property, WebApplicationContextRunner application, SmartInitializingSingleton onRefresh)
            throws ClassNotFoundException {
        Class.forName(DefaultLifecycleProcessor.class.getName());
        SpringProperties.setProperty(property, "onRefresh");
        try {
            application
                    .withPropertyValues("distlock.txn.xa.startup-checks=false", "spring.sql.init.mode=never")
                    .withBean(SmartInitializingSingleton.class, () -> onRefresh)
                    .run(context -> assertThat(context).hasNotFailed());
        } finally {
            SpringProperties.setProperty(property, null);
        }
    }

    private WebApplicationContextRunner application(boolean isJta) {
        HikariCredentialsProvider vault = () -> {
            logins.incrementAndGet();
            return Credentials.of("", "");
        };
        return new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
                .withUserConfiguration(JdbcApplication.class, Pool.class)
                .withBean(HikariCredentialsProvider.class, () -> vault, definition -> definition.setLazyInit(true))
                .withPropertyValues(
                        "test.url=" + url,
                        "server.port=0",
                        "spring.jooq.sql-dialect=h2",
                        "spring.application.name=shop",
                        "spring.flyway.enabled=false",
                        "spring.liquibase.enabled=false",
                        "spring.data.jdbc.repositories.enabled=false",
                        "spring.data.redis.repositories.enabled=false",
                        "distlock.store=memory",
                        "distlock.initialize-schema=always",
                        "distlock.txn.services=shop",
                        "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more")
                .withPropertyValues(isJta ? new String[] {"distlock.txn.xa.enabled=true"} : new String[0]);
    }

    private static JdbcDataSource driver(String url) {
        JdbcDataSource driver = new JdbcDataSource();
        driver.setURL(url);
        return driver;
    }

    static class Pool {

        @Bean
        @Lazy
        DataSource dataSource(
                ObjectProvider<XADataSourceWrapper> jta,
                ObjectProvider<HikariCredentialsProvider> vault,
                Environment environment)
                throws Exception {
            String url = environment.getRequiredProperty("test.url");
            XADataSourceWrapper wrapper = jta.getIfAvailable();
            DataSource dataSource = wrapper == null ? new HikariDataSource() : wrapper.wrapDataSource(driver(url));
            HikariDataSource pool = dataSource.unwrap(HikariDataSource.class);
            pool.setJdbcUrl(url);
            pool.setMinimumIdle(1);
            pool.setMaximumPoolSize(1);
            pool.setCredentialsProvider(() -> vault.getObject().getCredentials());
            return dataSource;
        }
    }

    /** Spring holds its singleton lock while it creates a filter. */
    static class QueryingFilter {

        @Bean
        Filter filter(JdbcTemplate jdbc) {
            jdbc.execute("SELECT 1");
            return (request, response, chain) -> chain.doFilter(request, response);
        }
    }

    /** The first step of startup after the pool's creation is that of the lazy bean. */
    static class QueryingBean {

        QueryingBean(DataSource dataSource) {
            new JdbcTemplate(dataSource).execute("SELECT 1");
        }
    }
}
