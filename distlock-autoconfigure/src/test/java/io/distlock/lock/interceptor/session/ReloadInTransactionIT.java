package io.distlock.lock.interceptor.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import io.distlock.lock.interceptor.session.Shop.Item;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The reload must not disturb the transaction in which it runs. */
@Tag("database")
class ReloadInTransactionIT {

    @Test
    void reloadLeavesNoSnapshotAndSparesABusyConnection() {
        try (DatabaseServer server = DatabaseServer.start();
                Shop shop = new Shop(server.dataSource(), Map.of(), Item.class)) {
            shop.rival(session -> session.persist(new Item("pen")));
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistlockAutoConfiguration.class,
                            DistlockAdviceAutoConfiguration.class,
                            DistlockTransactionAutoConfiguration.class))
                    .withPropertyValues("distlock.store=memory")
                    .withUserConfiguration(Transactions.class)
                    .withBean(JpaTransactionManager.class, () -> shop.transactions)
                    .withBean(Audit.class)
                    .run(context -> shop.inView(() -> {
                        LockManager locks = context.getBean(LockManager.class);
                        Item pen = shop.entities.find(Item.class, "pen");

                        shop.inTransaction(() -> {
                            locks.acquire(LockRequest.of("from")).close();
                            shop.rival(Item.class, "pen", other -> other.pieces = 5);
                            locks.acquire(LockRequest.of("to")).close();
                            shop.entities.find(Item.class, pen.sku).pieces--;
                        });
                        Audit audit = context.getBean(Audit.class);
                        shop.inTransaction(() -> {
                            // This fetch size makes Connector/J stream.
                            int fetchSize =
                                    DatabaseServer.isPostgres() || DatabaseServer.isMariaDb() ? 1 : Integer.MIN_VALUE;
                            try (var items = shop.entities
                                    .createQuery("from item")
                                    .setHint("org.hibernate.fetchSize", fetchSize)
                                    .getResultStream()) {
                                audit.record(pen);
                            }
                        });
                        new TransactionTemplate(shop.transactions).executeWithoutResult(status -> {
                            assertThatThrownBy(() -> shop.jdbc.execute("select n from missing"))
                                    .hasMessageContaining("missing");
                            status.setRollbackOnly();
                            audit.record(pen);
                        });
                    }));

            assertThat(shop.number("select pieces from item")).isEqualTo(4);
        }
    }

    @EnableTransactionManagement
    static class Transactions {}

    static class Audit {

        @DistributedLock("audit")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void record(Item item) {}
    }
}
