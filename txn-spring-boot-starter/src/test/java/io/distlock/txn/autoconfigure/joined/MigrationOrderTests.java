package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;

import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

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

    static final class Migration extends DataSourceScriptDatabaseInitializer {

        private final ConfigurableApplicationContext context;
        private boolean wasFirst;

        Migration(DataSource orders, ConfigurableApplicationContext context) {
            super(orders, new DatabaseInitializationSettings());
            this.context = context;
        }

        @Override
        public boolean initializeDatabase() {
            wasFirst = context.getBeanFactory().containsSingleton("xaResources")
                    && !context.getBeanFactory().containsSingleton("transactionEngines");
            return false;
        }
    }
}
