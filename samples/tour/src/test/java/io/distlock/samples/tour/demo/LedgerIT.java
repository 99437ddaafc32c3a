package io.distlock.samples.tour.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.samples.tour.Ledger;
import io.distlock.tck.txn.TransactionParticipantContract;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;

/** Runs the contract of participants. Each of its branches withdraws from an entry of its own. */
@Tag("smoke")
class LedgerIT extends TransactionParticipantContract {

    private static RedisNode server;
    private static LettuceConnectionFactory connections;

    private final StringRedisTemplate redis = new StringRedisTemplate(connections);
    private final Ledger ledger = new Ledger("stock", redis);
    private final List<Ledger> instances = List.of(ledger, new Ledger("stock", redis));

    @BeforeAll
    static void startRedis() {
        server = RedisNode.start(RedisOptions.defaults().withAppendOnly());
        connections = new LettuceConnectionFactory(server.host(), server.port());
        connections.start();
    }

    @AfterAll
    static void stopRedis() {
        connections.destroy();
        server.close();
    }

    @Override
    protected TransactionParticipant participant(int instance) {
        return instances.get(instance);
    }

    @Override
    protected void work(BranchId branch) {
        ledger.deposit(branch.toString(), 10);
        ledger.withdraw(branch, branch.toString(), 3);
    }

    @Override
    protected boolean isCommitted(BranchId branch) {
        long balance = ledger.balance(branch.toString());
        assertThat(balance).as("never deposited, withdrawn once, or untouched").isIn(0L, 7L, 10L);
        return balance == 7;
    }

    @Test
    void preparedAmountIsUnavailableUntilItRollsBack() {
        ledger.deposit("lamp", 10);
        BranchId holder = withdrawal(1, "lamp", 6);
        assertThat(ledger.prepare(holder)).isEqualTo(Vote.PREPARED);

        assertThat(ledger.prepare(withdrawal(2, "lamp", 5))).isEqualTo(Vote.ROLLBACK);
        ledger.rollback(holder);
        ledger.rollback(holder);

        assertThat(ledger.prepare(withdrawal(3, "lamp", 11))).isEqualTo(Vote.ROLLBACK);
        assertThat(ledger.prepare(withdrawal(4, "lamp", 10))).isEqualTo(Vote.PREPARED);
    }

    @Test
    void secondWithdrawalOfABranchIsRejectedEvenWithTheSameAmount() {
        BranchId branch = withdrawal(6, "chair", 2);

        assertThatThrownBy(() -> ledger.withdraw(branch, "chair", 2)).hasStackTraceContaining("Enlist a new branch");
    }

    @Test
    void commandsThatTheClientSendsTwiceTakeEffectOnce() {
        Ledger repeating = new Ledger("stock", new StringRedisTemplate(connections) {
            @Override
            public <T> T execute(RedisScript<T> script, List<String> keys, Object... arguments) {
                var unused = super.execute(script, keys, arguments);
                return super.execute(script, keys, arguments);
            }
        });
        BranchId branch = new BranchId(new TransactionId("00000000000000c0", "00000000000000d0", 7), "1", "stock");

        assertThat(repeating.deposit("shelf", 100)).isEqualTo(100);
        repeating.withdraw(branch, "shelf", 15);
        repeating.prepare(branch);
        repeating.commit(branch);

        assertThat(ledger.balance("shelf")).isEqualTo(85);
    }

    @Test
    void redisThatCanForgetIsRejected() {
        server.command("CONFIG", "SET", "appendfsync", "everysec");
        try {
            assertThatThrownBy(() -> new Ledger("stock", redis)).hasMessageContaining("appendfsync always");
        } finally {
            server.command("CONFIG", "SET", "appendfsync", "always");
        }
    }

    @Test
    void preparedBranchSurvivesACrashOfRedis() {
        ledger.deposit("desk", 10);
        BranchId branch = withdrawal(5, "desk", 4);
        assertThat(ledger.prepare(branch)).isEqualTo(Vote.PREPARED);

        server.kill();
        server.restart();
        connections.resetConnection();

        assertThat(ledger.inDoubt(1000)).extracting(InDoubtBranch::branch).contains(branch);
        ledger.commit(branch);
        assertThat(ledger.balance("desk")).isEqualTo(6);
    }

    private BranchId withdrawal(long sequence, String entry, long amount) {
        BranchId branch =
                new BranchId(new TransactionId("00000000000000c0", "00000000000000d0", sequence), "1", "stock");
        ledger.withdraw(branch, entry, amount);
        return branch;
    }
}
