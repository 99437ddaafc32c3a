package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The persistence context of a request outlives its distributed transaction. */
@Tag("slow")
class OpenInViewTests {

    @Test
    void laterTransactionDoesNotWriteWhatWasRolledBack() {
        inRequest((context, entities) -> {
            rollBack(context, () -> change(context, entities, account -> account.balance += 30));

            change(context, entities, account -> account.state = "failed");

            assertThat(new JdbcTemplate(context.getBean(DataSource.class))
                            .queryForObject("SELECT state || ' ' || balance FROM account", String.class))
                    .isEqualTo("failed 0");
        });
    }

    @Test
    void entitiesStayManagedAfterACommit() {
        inRequest((context, entities) -> {
            Account loaded = entities.find(Account.class, 1);

            commit(context, () -> change(context, entities, account -> account.balance += 30));

            assertThat(entities.contains(loaded)).isTrue();
        });
    }

    private static void change(ApplicationContext context, EntityManager entities, Consumer<Account> change) {
        new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                .executeWithoutResult(status -> change.accept(entities.find(Account.class, 1)));
    }

    /** Binds a context as {@code OpenEntityManagerInViewInterceptor} does. */
    private static void inRequest(Handler handler) {
        JoinedApplication.runner().withUserConfiguration(Accounts.class).run(context -> {
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            try (EntityManager entities = factory.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
                handler.handle(context, entities);
            } finally {
                TransactionSynchronizationManager.unbindResource(factory);
            }
        });
    }

    private interface Handler {

        void handle(ApplicationContext context, EntityManager entities) throws Exception;
    }

    static class Accounts {

        @Bean
        DataSource dataSource() {
            DataSource database = database();
            new JdbcTemplate(database)
                    .execute("CREATE TABLE account (id INT, balance INT, state VARCHAR(20));"
                            + " INSERT INTO account VALUES (1, 0, 'open')");
            return database;
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    @Entity(name = "account")
    static class Account {

        @Id
        int id;

        int balance;
        String state;
    }
}
