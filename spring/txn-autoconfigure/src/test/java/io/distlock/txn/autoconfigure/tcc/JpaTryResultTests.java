package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.tcc.Cancel;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** The manual's recipe for IDs that JPA generates late. */
@Tag("slow")
class JpaTryResultTests {

    private final ServiceDatabase database =
            new ServiceDatabase("h2", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

    @Test
    void cancelGetsTheIdOfACascadeThatTheTryHasFlushed() {
        database.jdbc().execute("CREATE TABLE basket (id INT PRIMARY KEY); INSERT INTO basket VALUES (1)");
        database.jdbc().execute("CREATE TABLE item (id BIGINT AUTO_INCREMENT PRIMARY KEY, basket INT)");

        database.instance().withUserConfiguration(Application.class).run(context -> {
            assertThatIllegalStateException()
                    .isThrownBy(context.getBean(Orders.class)::decline)
                    .withMessage("declined");

            assertThat(database.jdbc().queryForList("SELECT id FROM item")).isEmpty();
        });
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
    }

    @TccParticipant("baskets")
    static class Baskets {

        private final EntityManager entities;

        Baskets(EntityManagerFactory factory) {
            this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Try(compensating = true)
        public Item add() {
            Item item = new Item();
            entities.find(Basket.class, 1).items.add(item);
            entities.flush();
            return item;
        }

        @Cancel
        public void remove(Optional<Item> item) {
            entities.createQuery("DELETE FROM item WHERE id = :id")
                    .setParameter("id", item.orElseThrow().id)
                    .executeUpdate();
        }
    }

    static class Orders {

        private final Baskets baskets;

        Orders(Baskets baskets) {
            this.baskets = baskets;
        }

        @DistributedTransaction(timeout = "10m")
        public void decline() {
            assertThat(baskets.add().id).isNotNull();
            throw new IllegalStateException("declined");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({Baskets.class, Orders.class})
    static class Application {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Basket.class.getName(), Item.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }
}
