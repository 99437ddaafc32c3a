package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.SharedApplication;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

@Tag("slow")
class OutdatedEntityCheckTests {

    @RegisterExtension
    static final SharedApplication app =
            SharedApplication.joined().with(Notes.class).rejecting(JoinedProblem.OUTDATED_ENTITY);

    private static final String UPDATE = "UPDATE note SET name = 'changed'";

    private final JdbcTemplate jdbc = new JdbcTemplate(app.dataSource());
    private final EntityManager entities =
            SharedEntityManagerCreator.createSharedEntityManager(app.context().getBean(EntityManagerFactory.class));

    @Test
    void updateOfTheTableOfALoadedEntityIsRejected() {
        app.assertRejects(JoinedProblem.OUTDATED_ENTITY, () -> {
            insertAndLoad();
            jdbc.update(UPDATE);
        });
    }

    @Test
    void plainInsertAndUpdateInALocalTransactionAreNotReported() {
        app.commit(() -> {
            insertAndLoad();
            app.insert("b");
            app.inLocal(() -> jdbc.update(UPDATE));
        });

        assertThat(app.reported()).isEmpty();
        assertThat(app.notes()).containsExactly("changed", "changed");
    }

    private void insertAndLoad() {
        app.insert("a");
        assertThat(entities.find(Note.class, "a").name).isEqualTo("a");
    }

    static class Notes {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Note.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    @Entity(name = "note")
    static class Note {

        @Id
        String name = "";
    }
}
