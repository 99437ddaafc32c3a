package io.distlock.txn.autoconfigure.synchronization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionUtils;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.core.ProducerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Classifies the synchronizations that the real libraries register, so that a renamed class fails here. */
@Tag("slow")
class SynchronizationKindTests {

    private final DataSource dataSource = mock();

    @BeforeEach
    void begin() {
        TransactionSynchronizationManager.initSynchronization();
        TransactionSynchronizationManager.setActualTransactionActive(true);
    }

    @AfterEach
    void end() {
        TransactionSynchronizationManager.clear();
        List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())
                .forEach(TransactionSynchronizationManager::unbindResource);
    }

    @Test
    void jdbcConnection() throws SQLException {
        Connection connection = mock();
        when(dataSource.getConnection()).thenReturn(connection);

        DataSourceUtils.getConnection(dataSource);

        assertThat(kind()).isEqualTo(SynchronizationKind.CONNECTION);
    }

    @Test
    void myBatisSession() {
        Environment environment = new Environment("test", new SpringManagedTransactionFactory(), dataSource);

        SqlSessionUtils.getSqlSession(new SqlSessionFactoryBuilder().build(new Configuration(environment)));

        assertThat(kind()).isEqualTo(SynchronizationKind.MYBATIS_SESSION);
    }

    @Test
    void persistenceContextWithItsHolder() {
        EntityManagerFactory factory = mock();
        EntityManager manager = mock();
        when(factory.createEntityManager()).thenReturn(manager);

        EntityManagerFactoryUtils.getTransactionalEntityManager(factory);

        SpringInternals.verify("JTA");
        assertThat(kind()).isEqualTo(SynchronizationKind.PERSISTENCE_CONTEXT);
        assertThat(SpringInternals.ownsHolder(registered())).isTrue();
        assertThat(((EntityManagerHolder) SpringInternals.holderOf(registered())).getEntityManager())
                .isSameAs(manager);
    }

    @Test
    void eventListenerWithItsListener() {
        TransactionalApplicationListener<PayloadApplicationEvent<String>> listener =
                TransactionalApplicationListener.forPayload(payload -> {});

        listener.onApplicationEvent(new PayloadApplicationEvent<>(this, "event"));

        assertThat(kind()).isEqualTo(SynchronizationKind.EVENT_LISTENER);
        assertThat(SpringInternals.listenerOf(registered())).containsSame(listener);
    }

    @Test
    void kafkaProducer() {
        ProducerFactory<String, String> factory = mock();
        Producer<String, String> producer = mock();
        when(factory.createProducer(null)).thenReturn(producer);

        ProducerFactoryUtils.getTransactionalResourceHolder(factory);

        assertThat(kind()).isEqualTo(SynchronizationKind.OTHER_SPRING);
    }

    @Test
    void applicationCallback() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {});

        assertThat(kind()).isEqualTo(SynchronizationKind.APPLICATION);
    }

    private static SynchronizationKind kind() {
        return SynchronizationKind.of(registered());
    }

    private static TransactionSynchronization registered() {
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        assertThat(all).hasSize(1);
        return all.get(0);
    }
}
