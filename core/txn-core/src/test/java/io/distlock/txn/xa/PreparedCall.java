package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.SubordinateTransaction;
import io.distlock.txn.spi.Vote;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import javax.transaction.xa.XAResource;

/** Prepares one statement as a called service does, and closes its session. */
final class PreparedCall {

    static final BranchId CALL =
            new BranchId(new TransactionId("00000000000000c0", "00000000000000c1", 1), "1.7", "http:stock");

    private PreparedCall() {}

    static XaParticipant participant(String url) {
        return new XaParticipant(
                "stock", XaSource.of(DatabaseUrl.xaDataSource(url)), XaOptions.defaults(), System::nanoTime);
    }

    static BranchId prepare(XaParticipant participant, String url, String sql) throws Exception {
        return run(participant, url, sql, Vote.PREPARED);
    }

    static Transaction begin(XaParticipant participant, ScheduledExecutorService threads) {
        return new SubordinateTransaction(
                CALL,
                each -> CALL.branch(),
                TransactionOptions.of("call").withTimeout(TestTimeout.NEVER),
                new ParticipantCalls(List.of(participant), threads, threads, TestTimeout.NEVER),
                System::nanoTime);
    }

    static BranchId run(XaParticipant participant, String url, String sql, Vote expected) throws Exception {
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
        Transaction call = begin(participant, threads);
        try (Connection connection = new UnpooledXaDataSource(DatabaseUrl.xaDataSource(url)).getConnection();
                Statement statement = connection.createStatement()) {
            XAResource resource = ((UnpooledXaDataSource.XaLink) connection).xaResource();
            BranchId branch =
                    participant.open(call, resource, broken -> {}, true).id();
            statement.execute(sql);
            assertThat(participant.prepare(branch)).isEqualTo(expected);
            return branch;
        } finally {
            threads.shutdownNow();
        }
    }
}
