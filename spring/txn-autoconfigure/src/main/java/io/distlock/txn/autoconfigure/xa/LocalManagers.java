package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import io.distlock.txn.autoconfigure.manager.GlobalTransactionManager;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Observes the managers of local transactions that an application has in addition to JTA. Inside a distributed transaction, one on an XA data
 * source is rejected, and any other is independent. Thread-safe.
 */
final class LocalManagers implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof PlatformTransactionManager manager
                && !(bean instanceof GlobalTransactionManager)
                && bean instanceof ConfigurableTransactionManager configurable) {
            ManagerDataSource.of(manager)
                    .ifPresent(dataSource -> configurable.addListener(new Listener(name, dataSource)));
        }
        return bean;
    }

    private record Listener(String manager, DataSource dataSource) implements TransactionExecutionListener {

        /** The connection of an XA data source would join through JTA, and only JTA can commit it. */
        @Override
        public void beforeBegin(TransactionExecution transaction) {
            if (ThreadTransaction.current().isPresent() && XaStartupChecks.isXa(dataSource)) {
                throw JtaProblem.LOCAL_TRANSACTION.rejection(IllegalTransactionStateException::new, manager);
            }
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null) {
                ThreadTransaction.current()
                        .ifPresent(thread ->
                                ((Independent) thread.joined(Independent.class, Independent::new)).add(transaction));
            }
        }
    }

    /** The local transactions inside one distributed transaction. Confined to its thread. */
    private static final class Independent implements JoinedResource {

        private final List<TransactionExecution> begun = new ArrayList<>();

        void add(TransactionExecution transaction) {
            begun.removeIf(TransactionExecution::isCompleted);
            begun.add(transaction);
        }

        @Override
        public boolean isBypassed() {
            return !begun.stream().allMatch(TransactionExecution::isCompleted);
        }
    }
}
