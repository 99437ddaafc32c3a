package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.autoconfigure.TransactionEngineCustomizer;
import io.distlock.txn.engine.ProtocolProbe;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Ends the process, as SIGKILL does, when a transaction first comes to the point {@code test.die-at}, if that is set. */
final class DeathAtPoint implements TransactionEngineCustomizer {

    static final int EXIT_CODE = 137;

    /** No lease or timeout expires during a pause, so the first transaction of a process reaches the point. */
    static final List<String> PATIENT = List.of(
            "--distlock.txn.timeout=5m",
            "--distlock.txn.participants.timeout=5m",
            "--distlock.txn.recovery.patience=10m",
            "--distlock.txn.log.jdbc.lease=1h",
            "--distlock.txn.log.jdbc.step-timeout=2m");

    private final String point;

    DeathAtPoint(@Value("${test.die-at:}") String point) {
        this.point = point;
    }

    @Override
    public ProtocolProbe probe(String log) {
        return (reached, transaction) -> {
            if (reached.name().equals(point)) {
                Runtime.getRuntime().halt(EXIT_CODE);
            }
        };
    }

    /** Skips the wait for the leases of the processes that have died, which are all but this one. */
    static void expireLeasesOfOtherProcesses(DataSource log) {
        int expired = JdbcClient.create(log)
                .sql(
                        """
                        update distlock_txn_lease set lease_until = '2000-01-01 00:00:00'
                        where incarnation in (select incarnation from distlock_txn_owner where description not like ?)""")
                .param("%:" + ProcessHandle.current().pid())
                .update();
        assertThat(expired).isPositive();
    }
}
