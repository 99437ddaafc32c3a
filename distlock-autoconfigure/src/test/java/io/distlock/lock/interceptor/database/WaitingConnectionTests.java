package io.distlock.lock.interceptor.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class WaitingConnectionTests {

    private static final String EXPLANATION = "held a database connection";
    private static final LockRequest STOCK = LockRequest.of("stock").withWaitTime(Duration.ofMillis(1));

    private final JdbcDataSource database = new JdbcDataSource();

    WaitingConnectionTests() {
        database.setURL("jdbc:h2:mem:");
    }

    @Test
    void timeoutInATransactionMentionsItsConnection() {
        whileBusy(locks -> {
            assertThat(refusalIn(database, locks, STOCK))
                    .hasMessageContaining(EXPLANATION)
                    .satisfies(refusal -> assertThat(refusal.keys()).isEqualTo(STOCK.keys()));

            assertThat(refusal(locks, STOCK)).hasMessageNotContaining(EXPLANATION);
            assertThat(refusalIn(database, locks, STOCK.withWaitTime(Duration.ZERO)))
                    .hasMessageNotContaining(EXPLANATION);
            assertThat(refusalIn(new LazyConnectionDataSourceProxy(database), locks, STOCK))
                    .hasMessageNotContaining(EXPLANATION);
        });
    }

    @Test
    void timeoutWithOpenInViewMentionsTheConnectionOnceTheSessionHasOne() {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(database);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of());
        jpa.afterPropertiesSet();

        try (EntityManagerFactory factory = jpa.getNativeEntityManagerFactory();
                EntityManager view = factory.createEntityManager()) {
            whileBusy(locks -> {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
                try {
                    assertThat(refusal(locks, STOCK)).hasMessageNotContaining(EXPLANATION);

                    view.createNativeQuery("SELECT 1").getResultList();

                    assertThat(refusal(locks, STOCK)).hasMessageContainingAll(EXPLANATION, "open-in-view");
                } finally {
                    TransactionSynchronizationManager.unbindResource(factory);
                }
            });
        }
    }

    private static void whileBusy(Consumer<LockManager> test) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(DistlockAutoConfiguration.class))
                .withPropertyValues("distlock.store=memory")
                .run(context -> {
                    LockManager locks = context.getBean(LockManager.class);
                    try (LockHandle held = locks.acquireAsync(LockRequest.of("stock"))
                            .toCompletableFuture()
                            .join()) {
                        assertThat(held.isValid()).isTrue();
                        test.accept(locks);
                    }
                });
    }

    private static LockNotAcquiredException refusalIn(DataSource source, LockManager locks, LockRequest request) {
        return new TransactionTemplate(new JdbcTransactionManager(source)).execute(status -> refusal(locks, request));
    }

    private static LockNotAcquiredException refusal(LockManager locks, LockRequest request) {
        return catchThrowableOfType(LockNotAcquiredException.class, () -> locks.run(request, () -> {}));
    }
}
