package io.distlock.lock.engine;

import static io.distlock.lock.engine.EngineFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockLostReason;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.Renewal;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Until when a grant is valid, and which tokens it has. The grant was requested at time zero, with a lease of 30 seconds. */
class RemoteGrantTests {

    private static final Duration LEASE = Duration.ofSeconds(30);

    private final HeldLock held = (HeldLock) new EngineFixture().acquire(REQUEST);
    private final RemoteGrant grant = held.grant();

    @Test
    void deadlineCountsFromTheRequestAndEndsATenthEarly() {
        grant.extend(seconds(10), seconds(25));

        assertExpiresAt(37);
    }

    @Test
    void responseToAnEarlierRequestDoesNotChangeTheDeadline() {
        grant.extend(seconds(10), seconds(11));
        grant.extend(seconds(5), seconds(12));

        assertExpiresAt(37);
    }

    @Test
    void tokensThatDoNotIncreaseAreRejected() {
        long last = reserveOneToken(LEASE);

        assertThat(grant.reserve(new Granted(last, last + 10, false, LEASE))).isFalse();
        assertThat(grant.reserve(new Granted(last + 1, last + 10, false, LEASE)))
                .isTrue();
    }

    @Test
    void handOverNeedsAnUnusedToken() {
        long token = reserveOneToken(LEASE);

        assertThat(grant.mayHandOver(LEASE, 0)).isTrue();
        assertThat(grant.takeToken()).isEqualTo(token);
        assertThat(grant.mayHandOver(LEASE, 0)).isFalse();
    }

    @Test
    void handOverNeedsHalfOfTheWantedLease() {
        assertThat(grant.mayHandOver(LEASE, seconds(12))).isTrue();
        assertThat(grant.mayHandOver(LEASE, seconds(12) + 1)).isFalse();
    }

    @Test
    void callThatWantsALongerLeaseNeedsANewGrant() {
        assertThat(grant.offers(LEASE)).isTrue();
        assertThat(grant.offers(LEASE.plusSeconds(1))).isFalse();
        assertThat(grant.mayHandOver(LEASE.plusSeconds(1), 0)).isFalse();
    }

    @Test
    void leaseThatTheStoreDictatesServesEveryCall() {
        reserveOneToken(Duration.ofSeconds(10));
        grant.extend(0, 0);

        assertExpiresAt(9);
        assertThat(grant.offers(LEASE)).isTrue();
        assertThat(grant.mayHandOver(LEASE, seconds(4))).isTrue();
        assertThat(grant.mayHandOver(Duration.ofSeconds(2), seconds(8))).isTrue();
    }

    @Test
    void reservedTokensDoNotRunAheadOfTheClock() {
        grant.beginBatch(false, seconds(1), 0);
        reserveOneToken(LEASE);
        long after100Micros = seconds(1) + 100_000;

        assertThat(grant.nextTokens(after100Micros)).isEqualTo(HandOver.DEFAULT.grantsMax());
        grant.takeToken();
        assertThat(grant.nextTokens(after100Micros)).isEqualTo(100);
    }

    @Test
    void pendingCommitSuspendsTheMaximumHoldTimeButNotTheLease() {
        grant.holdUntil(seconds(5));

        grant.setPending("commit", true, seconds(3));

        assertExpiresAt(27);
        assertThat(grant.expiry().reason()).isEqualTo(LockLostReason.PROCESS_STALLED);
    }

    @Test
    void commitWithinTheMaximumHoldTimeDoesNotExtendIt() {
        grant.holdUntil(seconds(5));

        grant.setPending("commit", true, seconds(3));
        grant.setPending("commit", false, seconds(4));

        assertExpiresAt(5);
    }

    @Test
    void holdTimeResumesAfterTheLastPendingCommit() {
        grant.holdUntil(seconds(5));
        grant.setPending("first", true, seconds(3));
        grant.setPending("second", true, seconds(4));

        grant.setPending("first", false, seconds(8));
        assertExpiresAt(27);
        grant.setPending("second", false, seconds(10));
        assertExpiresAt(12);
    }

    @Test
    void storeMayKeepTheGrantForTwoLeasesAfterTheLatestRequest() {
        assertThat(grant.storeEndNanos()).isEqualTo(seconds(60));
        grant.renewalSent(seconds(10));
        assertThat(grant.storeEndNanos()).isEqualTo(seconds(70));
        grant.refillSent(seconds(20));
        assertThat(grant.storeEndNanos()).isEqualTo(seconds(80));
    }

    @Test
    void unansweredRenewalCanOutliveOnlyAReleaseThatKeepsTheLock() {
        assertThat(grant.outlivesRelease(LEASE)).isFalse();

        grant.renewalSent(seconds(10));

        assertThat(grant.outlivesRelease(LEASE)).isTrue();
        assertThat(grant.outlivesRelease(Duration.ZERO)).isFalse();
    }

    @Test
    void unansweredRequestForTokensCanOutliveAnyRelease() {
        grant.refillSent(seconds(10));

        assertThat(grant.outlivesRelease(Duration.ZERO)).isTrue();
    }

    @Test
    void renewalIsDueAfterAThirdOfTheLeaseAndMayJoinASlightlyEarlierOne() {
        assertThat(grant.wakeNanos()).isEqualTo(seconds(10));
        assertThat(grant.renewalDue(seconds(9) - 1)).isFalse();
        assertThat(grant.renewalDue(seconds(9))).isTrue();
        assertThat(grant.renewal()).isEqualTo(new Renewal(held.key(), grant.owner(), LEASE));
    }

    @Test
    void failedRenewalIsRetriedInASmallerBatchWithoutMovingTheDeadline() {
        LockStoreException failure = new LockStoreException("timed out");
        assertThat(grant.isConfirmed()).isTrue();

        grant.renewalFailed(seconds(25), failure, 8);

        assertThat(grant.wakeNanos()).isEqualTo(Duration.ofMillis(25_500).toNanos());
        assertThat(grant.renewalBatchMax()).isEqualTo(2);
        assertThat(grant.isConfirmed()).isFalse();
        assertThat(grant.outlivesRelease(LEASE)).isTrue();
        assertExpiresAt(27);
        assertThat(grant.expiry()).isEqualTo(new Loss(LockLostReason.RENEWAL_FAILED, failure));
    }

    @Test
    void lossNamesTheLimitThatComesFirst() {
        grant.renewalSent(seconds(10));
        assertThat(grant.expiry().reason()).isEqualTo(LockLostReason.RENEWAL_FAILED);

        grant.holdUntil(seconds(27));
        assertThat(grant.expiry().reason()).isEqualTo(LockLostReason.MAX_HOLD_TIME);
    }

    @Test
    void holdLimitAppliesOnlyUntilTheNextHolderRemovesIt() {
        grant.holdUntil(seconds(5));
        assertThat(grant.hasHoldLimit()).isTrue();

        grant.holdUntil(LeaseRules.NEVER);
        assertThat(grant.hasHoldLimit()).isFalse();
    }

    @Test
    void renewalIsInProgressUntilItsResponse() {
        grant.renewalSent(seconds(10));
        assertThat(grant.isRenewing()).isTrue();

        grant.renewalAnswered();
        assertThat(grant.isRenewing()).isFalse();
    }

    @Test
    void grantThatIsInUseAgainNoLongerCountsAsIdle() {
        grant.keepUntil(seconds(1));
        assertThat(grant.isKept()).isTrue();
        assertThat(grant.isKeptLongEnough(seconds(1))).isTrue();

        grant.endKeeping();

        assertThat(grant.isKept()).isFalse();
        assertThat(grant.isKeptLongEnough(seconds(1))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "false, 64, 1000, false",
        "true,  63,    1, false",
        "true,  64,    1, true",
        "true,   3,    2, true",
        "true,   2,  999, false",
        "true,   2, 1000, true"
    })
    void batchOfThreeWaitersEndsOnlyForAnotherProcess(boolean contended, int served, long millis, boolean ends) {
        grant.refilled(contended, seconds(1), 3);

        for (int i = 0; i < served; i++) {
            grant.takeToken();
            grant.refilled(contended, seconds(1), 3); // new tokens do not restart a bounded batch
        }

        assertThat(grant.isContended()).isEqualTo(contended);
        assertThat(grant.hasServedEnough(seconds(1) + millis * 1_000_000)).isEqualTo(ends);
    }

    private long reserveOneToken(Duration lease) {
        long token = held.fencingToken() + 1000;
        assertThat(grant.reserve(new Granted(token, token, false, lease))).isTrue();
        return token;
    }

    private void assertExpiresAt(long second) {
        assertThat(grant.remainingNanos(seconds(second) - 1)).isOne();
        assertThat(grant.expired(seconds(second) - 1)).isFalse();
        assertThat(grant.expired(seconds(second))).isTrue();
    }

    private static long seconds(long count) {
        return Duration.ofSeconds(count).toNanos();
    }
}
