package io.distlock.txn.autoconfigure.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.DatabaseProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.CannotCreateTransactionException;

/** The limit reads only the size of its pool, so no connection is opened. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class JoinedWorkLimitTests {

    private final HikariDataSource pool = new HikariDataSource();

    @AfterEach
    void closePool() {
        pool.close();
    }

    @Test
    void onlyAPoolOfOneConnectionIsReported(CapturedOutput output) {
        limitFor(3);
        assertThat(output).doesNotContain(DatabaseProblem.SINGLE_CONNECTION.tag());

        limitFor(1);
        assertThat(output).containsOnlyOnce(DatabaseProblem.SINGLE_CONNECTION.tag());
    }

    @Test
    void workThatWouldTakeAReservedConnectionIsRejected() {
        JoinedWorkLimit limit = limitFor(3);
        Runnable leave = limit.enter(Duration.ZERO);
        FutureTask<Runnable> other = new FutureTask<>(() -> limit.enter(Duration.ZERO));

        new Thread(other).start();

        assertThat(other)
                .failsWithin(TestTimeout.LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(CannotCreateTransactionException.class)
                .withMessageContainingAll(DatabaseProblem.POOL_EXHAUSTED.tag(), "3 connections");
        leave.run();
    }

    private JoinedWorkLimit limitFor(int connections) {
        pool.setMaximumPoolSize(connections);
        JoinedWorkLimit limit = new JoinedWorkLimit(pool);
        limit.leaveRoomForParticipants(Problems.withDefaults());
        return limit;
    }
}
