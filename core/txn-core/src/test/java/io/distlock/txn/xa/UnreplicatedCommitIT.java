package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.txn.AbsentStandby;
import io.distlock.txn.AbsentStandby.Interruption;
import io.distlock.txn.BranchId;
import java.sql.Connection;
import java.sql.Statement;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A branch whose commit the synchronous standby lacks is gone on the primary, and must not be acknowledged. */
class UnreplicatedCommitIT {

    @ParameterizedTest
    @EnumSource(Interruption.class)
    void interruptedCommitIsAcknowledgedOnlyWithTheStandby(Interruption interruption) throws Exception {
        try (AbsentStandby primary = new AbsentStandby();
                XaParticipant acknowledged = PreparedCall.participant(primary.acknowledgedUrl());
                XaParticipant waiting = PreparedCall.participant(primary.waitingUrl());
                XaParticipant other = PreparedCall.participant(primary.waitingUrl())) {
            BranchId branch =
                    PreparedCall.prepare(acknowledged, primary.acknowledgedUrl(), "CREATE TABLE entry (id int)");

            primary.assertNotConfirmed(interruption, () -> waiting.commit(branch));

            assertThat(waiting.inDoubt(10)).isEmpty();
            primary.assertNotConfirmed(interruption, () -> waiting.commit(branch));
            primary.assertNotConfirmed(
                    interruption, () -> other.below(branch.transaction(), PreparedCall.CALL.branch()));
            assertThat(acknowledged
                            .below(branch.transaction(), PreparedCall.CALL.branch())
                            .branches())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cancelledVoteOrOnePhaseCommitIsNotConfirmed(boolean onePhase) throws Exception {
        try (AbsentStandby primary = new AbsentStandby();
                Connection connection =
                        new UnpooledXaDataSource(DatabaseUrl.xaDataSource(primary.waitingUrl())).getConnection();
                Statement statement = connection.createStatement()) {
            XAResource resource =
                    connection.unwrap(UnpooledXaDataSource.XaLink.class).xaResource();
            Xid xid = BranchXid.of(PreparedCall.CALL);
            resource.start(xid, XAResource.TMNOFLAGS);
            statement.execute("CREATE TABLE entry (id int)");
            resource.end(xid, XAResource.TMSUCCESS);

            primary.assertNotConfirmed(
                    Interruption.CANCEL, onePhase ? () -> resource.commit(xid, true) : () -> resource.prepare(xid));
        }
    }
}
