package io.distlock.txn.recovery;

import java.time.Duration;

/**
 * How recovery works. Immutable.
 *
 * @param interval between two passes, on average; a hint of the log begins one sooner
 * @param patience how long a branch stays in doubt while its coordinator lives, before it decides to abort; longer than the timeouts
 *     of transactions, or slow ones abort. The branches of a coordinator that is gone do not wait, nor do those whose deadline is known
 * @param lookAfter how long a branch stays in doubt before it looks whether a decision stands, which decides nothing; and how long after
 *     its deadline one that remembers it decides to abort
 * @param ownersMax how many incarnations with unfinished decisions a pass visits
 * @param branchesMax how many branches in doubt of each participant a pass looks at, at a time; at most ten times as many
 * @param keepUnconfirmed how long a COMMIT decision stays in the log if no process has confirmed one of its branches
 */
public record RecoveryOptions(
        Duration interval,
        Duration patience,
        Duration lookAfter,
        int ownersMax,
        int branchesMax,
        Duration keepUnconfirmed) {

    /** What fits most services. */
    public static RecoveryOptions defaults() {
        return new RecoveryOptions(
                Duration.ofSeconds(3), Duration.ofMinutes(2), Duration.ofSeconds(3), 1_000, 1_000, Duration.ofDays(30));
    }

    /** How long after its prepare recovery leaves a branch alone whose coordinator lives. */
    public Duration undisturbed() {
        return lookAfter.compareTo(patience) < 0 ? lookAfter : patience;
    }

    public RecoveryOptions withInterval(Duration value) {
        return new RecoveryOptions(value, patience, lookAfter, ownersMax, branchesMax, keepUnconfirmed);
    }

    public RecoveryOptions withPatience(Duration value) {
        return new RecoveryOptions(interval, value, lookAfter, ownersMax, branchesMax, keepUnconfirmed);
    }

    public RecoveryOptions withKeepUnconfirmed(Duration value) {
        return new RecoveryOptions(interval, patience, lookAfter, ownersMax, branchesMax, value);
    }

    public RecoveryOptions withLookAfter(Duration value) {
        return new RecoveryOptions(interval, patience, value, ownersMax, branchesMax, keepUnconfirmed);
    }
}
