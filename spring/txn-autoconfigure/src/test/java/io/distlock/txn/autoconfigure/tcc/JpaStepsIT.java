package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.DatabaseRouting;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

/** Steps with Hibernate, which generates IDs late and selects tenants itself. Each test runs with joined connections and with JTA. */
@Tag("database")
class JpaStepsIT {

    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "main");

    private static DatabaseServer server;

    private final ServiceDatabase database = ServiceDatabase.create(server, server.platform());

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void createTables() {
        List.of(
                        "CREATE TABLE basket (id INT PRIMARY KEY)",
                        "INSERT INTO basket VALUES (1)",
                        "CREATE TABLE item (id SERIAL PRIMARY KEY, basket INT, version INT)",
                        "CREATE TABLE stock (id INT PRIMARY KEY, tenant VARCHAR(10), free INT)",
                        "INSERT INTO stock VALUES (1, 'main', 10), (2, 'north', 10)")
                .forEach(database.jdbc()::execute);
    }

    @AfterEach
    void forgetTenant() {
        TENANT.remove();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancelGetsTheIdsAndHiddenVersionsOfACascadeInTheArgumentAndTheResult(boolean jta) {
        application(jta).run(context -> {
            Steps steps = context.getBean(Steps.class);

            decline(context, () -> steps.add(new Item()));
            decline(context, steps::create);

            assertThat(database.jdbc().queryForList("SELECT id FROM item")).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tryOfAnotherTenantThanItsCancelIsRejected(boolean jta) {
        application(jta).run(context -> {
            Steps steps = context.getBean(Steps.class);
            decline(context, steps::take);
            TENANT.set("north");

            assertThatThrownBy(() -> context.getBean(Orders.class).decline(steps::take))
                    .hasMessageContainingAll(TccProblem.OTHER_SCHEMA.tag(), "north", "DatabaseRouting");

            assertThat(free()).containsExactly(10, 10);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void databaseRoutingSelectsTheTenantOfTheCancel(boolean jta) {
        application(jta).withBean(Routing.class).run(context -> {
            TENANT.set("north");

            decline(context, () -> {
                context.getBean(Steps.class).take();
                assertThat(free()).containsExactly(10, 9);
            });

            assertThat(free()).containsExactly(10, 10);
        });
    }

    private List<@Nullable Integer> free() {
        return database.jdbc().queryForList("SELECT free FROM stock ORDER BY id", Integer.class);
    }

    private static void decline(ApplicationContext context, Runnable work) {
        assertThatThrownBy(() -> context.getBean(Orders.class).decline(work)).hasMessage("declined");
    }

    private ApplicationContextRunner application(boolean jta) {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withPropertyValues(
                        "test.bare=true",
                        "spring.application.name=orders",
                        "spring.datasource.url=" + database.url(),
                        "spring.jpa.properties.hibernate.tenant_identifier_resolver=" + Resolver.class.getName(),
                        "distlock.initialize-schema=always",
                        "distlock.txn.xa.enabled=" + jta);
        return DatabaseServer.isPostgres() ? runner.withPropertyValues("spring.datasource.username=postgres") : runner;
    }

    @Entity(name = "basket")
    static class Basket {

        @Id
        int id;

        @OneToMany(cascade = CascadeType.ALL)
        @JoinColumn(name = "basket")
        List<Item> items = new ArrayList<>();
    }

    @Entity(name = "item")
    public static class Item {

        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        public @Nullable Long id;

        @Version
        @JsonIgnore
        public @Nullable Integer version;
    }

    @Entity(name = "stock")
    static class Stock {

        @Id
        int id;

        @TenantId
        @Nullable
        String tenant;

        int free;
    }

    @TccParticipant("steps")
    static class Steps {

        private final EntityManager entities;

        Steps(EntityManagerFactory factory) {
            this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Try(compensating = true, cancel = "remove")
        public void add(Item item) {
            entities.find(Basket.class, 1).items.add(item);
        }

        @Cancel
        public void remove(Item item) {
            delete(item);
        }

        @Try(compensating = true, cancel = "removeCreated")
        public Item create() {
            Item item = new Item();
            entities.find(Basket.class, 1).items.add(item);
            return item;
        }

        @Cancel
        public void removeCreated(Optional<Item> item) {
            delete(item.orElseThrow());
        }

        @Try(compensating = true, cancel = "putBack")
        public void take() {
            stock().free--;
        }

        @Cancel
        public void putBack() {
            stock().free++;
        }

        private void delete(Item item) {
            entities.createQuery("DELETE FROM item WHERE id = :id AND version = :version")
                    .setParameter("id", item.id)
                    .setParameter("version", item.version)
                    .executeUpdate();
        }

        private Stock stock() {
            return entities.createQuery("FROM stock", Stock.class).getSingleResult();
        }
    }

    static class Orders {

        @DistributedTransaction(timeout = "10m")
        public void decline(Runnable work) {
            work.run();
            throw new IllegalStateException("declined");
        }
    }

    public static class Resolver implements CurrentTenantIdentifierResolver<String> {

        @Override
        public String resolveCurrentTenantIdentifier() {
            return TENANT.get();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }

    static class Routing implements DatabaseRouting {

        @Override
        public String current() {
            return TENANT.get();
        }

        @Override
        public Collection<String> all() {
            return List.of("main", "north");
        }

        @Override
        public <T> T within(String key, Callable<T> work) throws Exception {
            String before = TENANT.get();
            TENANT.set(key);
            try {
                return work.call();
            } finally {
                TENANT.set(before);
            }
        }
    }

    @EnableAutoConfiguration(excludeName = "org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration")
    @Import({Steps.class, Orders.class})
    static class Application {

        @Bean
        PersistenceManagedTypes managedTypes() {
            return PersistenceManagedTypes.of(Basket.class.getName(), Item.class.getName(), Stock.class.getName());
        }
    }
}
