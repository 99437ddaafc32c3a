package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("slow")
class MigrationOrderTests {

    @Test
    void withoutAPreparedBranchNothingStartsBeforeTheMigration() {
        JoinedApplication.runner()
                .withPropertyValues("spring.sql.init.mode=always", "distlock.txn.xa.startup-checks=false")
                .withBean(
                        "unavailable",
                        DataSource.class,
                        () -> new DriverManagerDataSource("jdbc:h2:mem:no;IFEXISTS=TRUE"))
                .withBean("orders", DataSource.class, JoinedApplication::database)
                .withBean(Migration.class)
                .run(context ->
                        assertThat(context.getBean(Migration.class).wasFirst).isTrue());
    }

    @Test
    void laterBeanCanStillConfigureAPool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:placeholder");
        InitializingBean configurer = () -> pool.setJdbcUrl("jdbc:h2:mem:configured");

        JoinedApplication.runner()
                .withBean("orders", DataSource.class, () -> pool)
                .withBean(InitializingBean.class, () -> configurer, definition -> definition.setDependsOn("orders"))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThatExceptionOfType(SQLException.class)
                            .as("an in-memory database ends with its last session")
                            .isThrownBy(() -> DriverManager.getConnection("jdbc:h2:mem:placeholder;IFEXISTS=TRUE"));
                });
    }

    @Test
    void databaseThatDoesNotRespondLetsStartupContinue() {
        CompletableFuture<Boolean> continued = new CompletableFuture<>();
        DataSource driver = new DriverManagerDataSource("jdbc:h2:mem:hanging") {
            @Override
            public Connection getConnection() throws SQLException {
                continued
                        .orTimeout(TestTimeout.LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .join();
                return super.getConnection();
            }
        };
        HikariDataSource hanging = new HikariDataSource();
        hanging.setJdbcUrl("jdbc:h2:mem:hanging");
        hanging.setDataSource(driver);

        JoinedApplication.runner()
                .withBean(
                        "orders",
                        DataSource.class,
                        JoinedApplication::database,
                        definition -> definition.setPrimary(true))
                .withBean("hanging", DataSource.class, () -> hanging)
                .withBean(
                        Boolean.class, () -> continued.complete(true), definition -> definition.setDependsOn("hanging"))
                .run(context -> assertThat(context.getBean(Boolean.class)).isTrue());
    }

    static final class Migration extends DataSourceScriptDatabaseInitializer {

        private final ConfigurableApplicationContext context;
        private boolean wasFirst;

        Migration(DataSource orders, ConfigurableApplicationContext context) {
            super(orders, new DatabaseInitializationSettings());
            this.context = context;
        }

        @Override
        public boolean initializeDatabase() {
            wasFirst = !context.getBeanFactory().containsSingleton("xaResources")
                    && !context.getBeanFactory().containsSingleton("transactionEngines");
            return false;
        }
    }
}
