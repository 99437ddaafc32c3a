package io.distlock.txn.test;

import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/**
 * Begins distributed transactions with all databases of the application in them, so that whatever the test does on its thread is on the same
 * connections as the work of the application. Thread-safe.
 */
final class TestTransactionManager implements PlatformTransactionManager {

    private final PlatformTransactionManager distributed;
    private final ObjectProvider<PlatformTransactionManager> managers;

    TestTransactionManager(
            PlatformTransactionManager distributed, ObjectProvider<PlatformTransactionManager> managers) {
        this.distributed = distributed;
        this.managers = managers;
    }

    @Override
    public TransactionStatus getTransaction(@Nullable TransactionDefinition definition) {
        TransactionStatus status = distributed.getTransaction(definition);
        try {
            managers.stream()
                    .filter(manager -> ManagerDataSource.of(manager).isPresent())
                    .forEach(TestTransactionManager::join);
        } catch (RuntimeException e) {
            distributed.rollback(status);
            throw e;
        }
        return status;
    }

    @Override
    public void commit(TransactionStatus status) {
        distributed.commit(status);
    }

    @Override
    public void rollback(TransactionStatus status) {
        distributed.rollback(status);
    }

    /** Its connection stays with the thread until the distributed transaction ends. Who has only read is no branch of it yet. */
    private static void join(PlatformTransactionManager manager) {
        DefaultTransactionDefinition reading = new DefaultTransactionDefinition();
        reading.setReadOnly(true);
        manager.commit(manager.getTransaction(reading));
    }
}
