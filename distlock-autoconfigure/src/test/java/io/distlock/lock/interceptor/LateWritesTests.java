package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockLostException;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** With JTA an entity manager is closed before the last check; {@link FencedJpaTransactionTests} has the other ones. */
@Tag("slow")
class LateWritesTests {

    @Test
    void lockThatIsLostWhileJtaWritesRollsBack() throws Exception {
        try (Application application = Application.start(Jta.class, Stock.class)) {
            UserTransaction transaction = application.bean(UserTransaction.class);
            when(transaction.getStatus()).thenReturn(Status.STATUS_NO_TRANSACTION, Status.STATUS_ACTIVE);

            assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> application
                    .bean(Stock.class)
                    .change(() -> application.locks.holder("stock").expire()));

            verify(transaction).rollback();
            verify(transaction, never()).commit();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Jta {

        @Bean
        UserTransaction userTransaction() {
            return mock(UserTransaction.class);
        }

        @Bean
        JtaTransactionManager transactionManager(UserTransaction transaction) {
            return new JtaTransactionManager(transaction);
        }

        @Bean
        LockLostListenerRegistrar registrar(
                ObjectProvider<ConfigurableTransactionManager> managers, DistributedLockAdvisor advisor) {
            return new LockLostListenerRegistrar(managers::forEach, new LockLostTransactionListener(advisor));
        }
    }

    static class Stock {

        /** @param write what an entity manager does when it is flushed */
        @Transactional
        @DistributedLock("stock")
        public void change(Runnable write) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void flush() {
                    write.run();
                }
            });
        }
    }
}
