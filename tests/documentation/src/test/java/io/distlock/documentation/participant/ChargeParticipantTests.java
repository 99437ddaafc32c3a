package io.distlock.documentation.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.tck.txn.TransactionParticipantContract;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.TransactionParticipant;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class ChargeParticipantTests extends TransactionParticipantContract {

    private final DataSource database = new DriverManagerDataSource("jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=%d"
            .formatted(UUID.randomUUID(), TestTimeout.LIMIT.toMillis()));
    private final JdbcClient jdbc = JdbcClient.create(database);
    private final ChargeParticipant charges = new ChargeParticipant(database);
    private final List<ChargeParticipant> instances = List.of(charges, new ChargeParticipant(database));

    @BeforeEach
    void createTables() {
        jdbc.sql(
                        """
                        CREATE TABLE account (customer VARCHAR(50) PRIMARY KEY, balance BIGINT NOT NULL);
                        CREATE TABLE charge (
                          txn VARCHAR(60), branch VARCHAR(200), state VARCHAR(11) NOT NULL,
                          customer VARCHAR(50) NOT NULL, amount BIGINT NOT NULL,
                          created_at TIMESTAMP WITH TIME ZONE NOT NULL, PRIMARY KEY (txn, branch));
                        INSERT INTO account VALUES ('alice', 100), ('bob', 10);
                        """)
                .update();
    }

    @AfterEach
    void moneyIsConserved() {
        long charged = jdbc.sql("SELECT coalesce(sum(amount), 0) FROM charge WHERE state <> 'ROLLED_BACK'")
                .query(Long.class)
                .single();
        long total = balance("alice") + balance("bob") + charged;
        jdbc.sql("SHUTDOWN").update();

        assertThat(total).isEqualTo(110);
    }

    @Override
    protected TransactionParticipant participant(int instance) {
        return instances.get(instance);
    }

    @Override
    protected void work(BranchId branch) {
        charges.add(branch, "alice", 1);
    }

    @Override
    protected boolean isCommitted(BranchId branch) {
        return charges.status(branch) == BranchStatus.COMMITTED;
    }

    @Test
    void transactionChargesAllCustomersOrNone() {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean(ChargeParticipant.class, () -> charges)
                .withPropertyValues(
                        "distlock.enabled=false",
                        "distlock.consensus.enabled=false",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true")
                .run(context -> {
                    TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);

                    chargeBoth(coordinator, 7);
                    assertThatExceptionOfType(TransactionRolledBackException.class)
                            .isThrownBy(() -> chargeBoth(coordinator, 7));

                    await().atMost(TestTimeout.LIMIT)
                            .until(() -> charges.inDoubt(1).isEmpty());
                    assertThat(balance("alice")).isEqualTo(93);
                    assertThat(balance("bob")).isEqualTo(3);
                });
    }

    private void chargeBoth(TransactionCoordinator coordinator, long amount) throws Exception {
        coordinator.execute(TransactionOptions.of("split-bill").withTimeout(TestTimeout.LIMIT), () -> {
            Transaction transaction = coordinator.current().orElseThrow();
            charges.charge(transaction, "alice", amount);
            charges.charge(transaction, "bob", amount);
            return transaction.id();
        });
    }

    private long balance(String customer) {
        return jdbc.sql("SELECT balance FROM account WHERE customer = ?")
                .param(customer)
                .query(Long.class)
                .single();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
