package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.autoconfigure.http.ProtocolProbe.Result;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProtocolSupportTests {

    private Result result = Result.PRESENT;
    private long nanos;
    private int probes;
    private final ProtocolSupport support = new ProtocolSupport(
            (path, everyInstance) -> {
                probes++;
                return result;
            },
            true,
            Runnable::run,
            () -> nanos);

    @Test
    void serviceThatKeepsVotingIsProbedOnce() {
        for (int call = 0; call < 10; call++) {
            assertThat(isMissingAfter(5, Result.PRESENT)).isFalse();
            support.voted();
        }

        assertThat(probes).isOne();
    }

    @Test
    void callsResumeWhenEveryInstanceIsDeployed() {
        assertThat(isMissingAfter(0, Result.ABSENT)).isTrue();
        assertThat(isMissingAfter(1, Result.UNREACHABLE)).isTrue();
        assertThat(isMissingAfter(1, Result.MIXED)).isTrue();
        assertThat(isMissingAfter(1, Result.PRESENT)).isFalse();
    }

    @Test
    void serviceThatWasDownIsProbedBeforeTheNextCall() {
        assertThat(isMissingAfter(0, Result.UNREACHABLE)).isFalse();
        assertThat(isMissingAfter(0, Result.ABSENT)).isTrue();
    }

    @Test
    void idleServiceIsProbedAgain() {
        support.voted();

        assertThat(isMissingAfter(10, Result.ABSENT)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"MIXED", "DENIED"})
    void ambiguousProbeNeedsASuccessWithoutAVote(Result ambiguous) {
        support.didNotVote(false);
        assertThat(isMissingAfter(0, ambiguous)).isFalse();

        support.didNotVote(true);
        assertThat(isMissingAfter(0, ambiguous)).isTrue();
    }

    @Test
    void maintenancePageOfAGatewayThatDeniesProbesDoesNotStopCalls() {
        assertThat(isMissingAfter(0, Result.DENIED)).isFalse();
        support.voted();
        support.didNotVote(true);

        assertThat(isMissingAfter(0, Result.ABSENT)).isFalse();
        assertThat(isMissingAfter(1, Result.DENIED)).isFalse();
    }

    @Test
    void callerThatHasNeverProbedResumesAfterAMaintenancePage() {
        ProtocolSupport lenient =
                new ProtocolSupport((path, every) -> Result.ABSENT, false, Runnable::run, () -> nanos);
        lenient.voted();
        lenient.didNotVote(true);
        assertThat(lenient.isMissing("", Duration.ZERO)).isTrue();

        nanos += TimeUnit.SECONDS.toNanos(30);
        assertThat(lenient.isMissing("", Duration.ZERO)).isFalse();
        assertThat(lenient.isMissing("", Duration.ZERO)).isTrue();
        lenient.voted();

        nanos += TimeUnit.SECONDS.toNanos(2);
        assertThat(lenient.isMissing("", Duration.ZERO)).isFalse();
    }

    @Test
    void probeThatHangsAdmitsTheCall() {
        ProtocolSupport hanging = new ProtocolSupport((path, every) -> Result.ABSENT, true, never -> {}, () -> 0);

        assertThat(hanging.isMissing("", Duration.ofMillis(1))).isFalse();
    }

    private boolean isMissingAfter(int seconds, Result next) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        result = next;
        return support.isMissing("", Duration.ZERO);
    }
}
