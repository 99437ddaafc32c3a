package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.notes;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.autoconfigure.OptionalLibrary;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A check that cannot inspect the application's code does not fail the transaction. */
@Tag("slow")
class UninspectableClassTests {

    private final DataSource east = database();

    @Test
    void callback() {
        assertCommits((context, manager) -> new TransactionTemplate(manager)
                .executeWithoutResult(status -> TransactionSynchronizationManager.registerSynchronization(
                        OptionalLibrary.missingFrom(Callback.class, TransactionSynchronization.class))));
    }

    @Test
    void executionListener() {
        assertCommits((context, manager) -> {
            manager.addListener(OptionalLibrary.missingFrom(Listener.class, TransactionExecutionListener.class));
            new TransactionTemplate(manager).executeWithoutResult(status -> {});
        });
    }

    @Test
    void dataSourceThatIsNoBean() {
        DelegatingDataSource wrapper = OptionalLibrary.missingFrom(Wrapper.class, DelegatingDataSource.class);
        wrapper.setTargetDataSource(database());

        assertCommits((context, manager) -> notes(wrapper));
    }

    @Test
    void detachedEntityWhoseGetterThrows() {
        new JdbcTemplate(east).execute("CREATE TABLE card (id INT, pin INT); INSERT INTO card VALUES (1, 7)");

        assertCommits((context, manager) -> {
            Card card = SharedEntityManagerCreator.createSharedEntityManager(
                            context.getBean(EntityManagerFactory.class))
                    .find(Card.class, 1);
            card.setPin(8);
            new TransactionTemplate(manager).executeWithoutResult(status -> {});
            card.isErased = true;
        });
    }

    private void assertCommits(BiConsumer<ApplicationContext, JpaTransactionManager> work) {
        JoinedApplication.runner()
                .withBean("dataSource", DataSource.class, () -> east)
                .withUserConfiguration(Cards.class)
                .run(context -> commit(context, () -> {
                    work.accept(context, context.getBean(JpaTransactionManager.class));
                    insert(context.getBean(DataSource.class), "a");
                }));

        assertThat(notes(east)).containsExactly("a");
    }

    public static class Callback implements TransactionSynchronization {

        public void use(OptionalLibrary library) {}
    }

    public static class Listener implements TransactionExecutionListener {

        public void use(OptionalLibrary library) {}
    }

    public static class Wrapper extends DelegatingDataSource {

        @Nullable
        OptionalLibrary library;
    }

    static class Cards {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Card.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    @Entity(name = "card")
    static class Card {

        private int id;
        private int pin;
        private boolean isErased;

        @Id
        int getId() {
            return id;
        }

        void setId(int id) {
            this.id = id;
        }

        int getPin() {
            if (isErased) {
                throw new IllegalStateException("erased");
            }
            return pin;
        }

        void setPin(int pin) {
            this.pin = pin;
        }
    }
}
