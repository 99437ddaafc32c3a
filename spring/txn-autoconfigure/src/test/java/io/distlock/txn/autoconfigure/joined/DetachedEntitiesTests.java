package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Changes to entities that no flush would store. */
@Tag("slow")
class DetachedEntitiesTests {

    private static final String LISTED = "order, stock";
    private static final String UNLISTED = "";

    private final DataSource database = JoinedApplication.database();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    private boolean isOpenInView;

    DetachedEntitiesTests() {
        jdbc.execute(
                "CREATE TABLE parcel (id INT, version INT, state VARCHAR(20), city VARCHAR(20), label VARCHAR(20))");
        jdbc.execute("CREATE TABLE scan (id INT, parcel_id INT)");
        jdbc.update("INSERT INTO parcel VALUES (1, 0, 'new', 'Bern', 'fragile')");
    }

    @ParameterizedTest
    @ValueSource(strings = {LISTED, UNLISTED})
    void changeAfterAStoredOneIsRejected(String services) {
        assertRejected(services, parcels -> {
            Parcel parcel = parcels.entities.find(Parcel.class, 1);
            parcel.state = "packed";
            parcels.write(() -> {});
            parcel.state = "sent";
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {LISTED, UNLISTED})
    void changeAfterAStoredInsertIsRejected(String services) {
        assertRejected(services, parcels -> {
            Parcel parcel = new Parcel();
            parcels.entities.persist(parcel);
            parcels.write(() -> {});
            parcel.state = "sent";
        });
    }

    @Test
    void changeAfterAReadOnlyMethodIsRejectedWithoutAListOfServices() {
        assertRejected(UNLISTED, parcels -> {
            parcels.find().state = "sent";
            parcels.write(() -> {});
        });
    }

    @Test
    void changeOfAQueriedEntityAfterAWritingMethodIsRejectedWithoutAListOfServices() {
        assertRejected(UNLISTED, parcels -> {
            Parcel parcel = parcels.entities.find(Parcel.class, 1);
            parcels.write(() -> {});
            parcel.state = "sent";
        });
    }

    @Test
    void changeIsRejectedAlthoughALaterMethodLoadsItsRow() {
        assertRejected(UNLISTED, parcels -> {
            parcels.find().state = "sent";
            parcels.write(() -> parcels.entities.find(Parcel.class, 1));
        });
    }

    @Test
    void changeThatALaterMethodMakesItselfPasses() {
        run(UNLISTED, parcels -> {
            parcels.find().state = "packed";
            parcels.write(() -> parcels.entities.find(Parcel.class, 1).state = "sent");
        });

        assertThat(states()).containsExactly("sent");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 10, 19})
    void changeOfAnyOfManyInstancesIsRejected(int index) {
        assertRejected(UNLISTED, parcels -> findMany(parcels).get(index).state = "sent");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 10, 19})
    void savedChangeOfAnyOfManyInstancesPasses(int index) {
        run(UNLISTED, parcels -> {
            Parcel parcel = findMany(parcels).get(index);
            parcel.state = "sent";
            parcels.write(() -> parcels.entities.merge(parcel));
        });

        assertThat(states()).containsExactly("sent");
    }

    @Test
    void savedChangeOfOneOfManyInstancesMayBeOverwritten() {
        run(UNLISTED, parcels -> {
            Parcel parcel = findMany(parcels).get(1);
            parcel.state = "packed";
            parcels.write(() -> parcels.entities.merge(parcel));
            parcels.write(() -> parcels.entities.find(Parcel.class, 1).state = "sent");
        });

        assertThat(states()).containsExactly("sent");
    }

    @Test
    void secondChangeOfOneOfManyInstancesIsRejected() {
        assertRejected(UNLISTED, parcels -> {
            Parcel parcel = findMany(parcels).get(1);
            parcel.state = "packed";
            parcels.write(() -> parcels.entities.merge(parcel));
            parcel.state = "sent";
        });
    }

    @Test
    void changeOfTheLastStoredInstanceIsRejectedAfterManyReads() {
        assertRejected(UNLISTED, parcels -> {
            Parcel last = findMany(parcels).get(19);
            for (int i = 0; i < 20; i++) {
                var unused = parcels.find();
            }
            last.state = "sent";
        });
    }

    @Test
    void changeOfAnOutdatedInstanceIsRejectedAlthoughALaterMethodLoadsItsRow() {
        assertRejected(UNLISTED, parcels -> {
            Parcel outdated = parcels.find();
            parcels.write(() -> parcels.entities.find(Parcel.class, 1).state = "packed");
            outdated.state = "sent";
            parcels.write(() -> parcels.entities.find(Parcel.class, 1));
        });
    }

    @Test
    void changedInstanceStaysWatchedAmongMany() {
        assertRejected(UNLISTED, parcels -> {
            var unused = parcels.find();
            parcels.find().state = "sent";
            for (int i = 0; i < 20; i++) {
                parcels.write(() -> parcels.entities.find(Parcel.class, 1));
            }
        });
    }

    @Test
    void changeOfAnInverseCollectionPasses() {
        run(UNLISTED, parcels -> {
            Parcel parcel = new Parcel();
            Scan scan = new Scan();
            scan.parcel = parcel;
            parcels.write(() -> parcels.entities.persist(parcel));
            parcels.write(() -> parcels.entities.persist(scan));
            parcel.scans.add(scan);
        });

        assertThat(jdbc.queryForList("SELECT parcel_id FROM scan", Integer.class))
                .containsExactly(2);
    }

    @Test
    void changeInsideAnEmbeddedValueIsRejected() {
        assertRejected(UNLISTED, parcels -> {
            parcels.find().address.city = "Graz";
            parcels.jdbc.update("INSERT INTO note VALUES ('moved')");
        });
    }

    @Test
    void changeAfterTheSaveIsRejected() {
        assertRejected(UNLISTED, parcels -> {
            Parcel parcel = parcels.find();
            parcel.state = "packed";
            parcels.write(() -> parcels.entities.merge(parcel));
            parcel.state = "sent";
        });
    }

    @Test
    void changeForDisplayPassesWithAListOfServices() {
        run(LISTED, parcels -> {
            parcels.find().state = "***";
            parcels.write(() -> {});
        });

        assertThat(states()).containsExactly("new");
    }

    @Test
    void changeForDisplayPassesIfNothingIsWritten() {
        run(UNLISTED, parcels -> parcels.find().state = "***");

        assertThat(states()).containsExactly("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeThatALaterMethodSavesPasses(boolean inView) {
        isOpenInView = inView;

        run(UNLISTED, parcels -> {
            Parcel parcel = parcels.find();
            parcel.state = "sent";
            parcels.write(() -> parcels.entities.merge(parcel));
        });

        assertThat(states()).containsExactly("sent");
    }

    @Test
    void changeThatIsMergedOutsideLocalTransactionsPasses() {
        run(UNLISTED, parcels -> {
            Parcel parcel = parcels.find();
            parcel.state = "sent";
            parcels.entities.merge(parcel);
        });

        assertThat(states()).containsExactly("sent");
    }

    @Test
    void changeBeforeARemovalPasses() {
        run(UNLISTED, parcels -> {
            parcels.find().state = "cancelled";
            parcels.write(() -> parcels.entities.remove(parcels.entities.find(Parcel.class, 1)));
        });

        assertThat(states()).isEmpty();
    }

    @Test
    void unchangedEntityPassesAlthoughAValueHasNoEquals() {
        run(UNLISTED, parcels -> {
            parcels.find();
            parcels.write(() -> parcels.entities.persist(new Parcel()));
        });

        assertThat(states()).containsExactly("new", "new");
    }

    @Test
    void changeOfAnEntityOfOpenInViewThatNoFlushFollowsIsRejected() {
        isOpenInView = true;

        assertRejected(UNLISTED, parcels -> {
            Parcel parcel = parcels.find();
            parcels.write(() -> {});
            parcel.state = "sent";
        });
    }

    private static List<Parcel> findMany(Parcels parcels) {
        List<Parcel> instances = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            parcels.write(() -> instances.add(parcels.entities.find(Parcel.class, 1)));
        }
        return instances;
    }

    private void assertRejected(String services, Consumer<Parcels> method) {
        assertThatThrownBy(() -> run(services, method))
                .hasMessageContainingAll(JoinedProblem.DETACHED_ENTITY.tag(), "Parcel");

        assertThat(states()).containsExactly("new");
    }

    private void run(String services, Consumer<Parcels> method) {
        JoinedApplication.runner()
                .withPropertyValues("distlock.txn.services=" + services)
                .withBean(DataSource.class, () -> database)
                .withUserConfiguration(Jpa.class)
                .run(context -> {
                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    try (EntityManager view = factory.createEntityManager()) {
                        if (isOpenInView) {
                            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
                        }
                        commit(context, () -> method.accept(new Parcels(context)));
                    } finally {
                        TransactionSynchronizationManager.unbindResourceIfPossible(factory);
                    }
                });
    }

    private List<String> states() {
        return jdbc.queryForList("SELECT state FROM parcel", String.class);
    }

    private static final class Parcels {

        final EntityManager entities;
        final JdbcTemplate jdbc;
        private final PlatformTransactionManager manager;

        Parcels(ApplicationContext context) {
            entities =
                    SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
            jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            manager = context.getBean(PlatformTransactionManager.class);
        }

        /** As {@code findById} of a repository. */
        Parcel find() {
            TransactionTemplate reading = new TransactionTemplate(manager);
            reading.setReadOnly(true);
            return Objects.requireNonNull(reading.execute(status -> entities.find(Parcel.class, 1)));
        }

        void write(Runnable work) {
            new TransactionTemplate(manager).executeWithoutResult(status -> work.run());
        }
    }

    @Entity(name = "parcel")
    static class Parcel {

        @Id
        int id = 2;

        @Version
        int version;

        String state = "new";

        @Embedded
        Address address = new Address();

        @Convert(converter = LabelConverter.class)
        StringBuilder label = new StringBuilder("plain");

        @OneToMany(mappedBy = "parcel")
        List<Scan> scans = new ArrayList<>();
    }

    @Entity(name = "scan")
    static class Scan {

        @Id
        int id = 1;

        @ManyToOne
        @Nullable
        Parcel parcel;
    }

    @Embeddable
    static class Address {

        String city = "Linz";
    }

    public static class LabelConverter implements AttributeConverter<StringBuilder, String> {

        @Override
        public String convertToDatabaseColumn(StringBuilder label) {
            return label.toString();
        }

        @Override
        public StringBuilder convertToEntityAttribute(String column) {
            return new StringBuilder(column);
        }
    }

    static class Jpa {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Parcel.class.getName(), Scan.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }
}
