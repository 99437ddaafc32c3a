package io.distlock.txn;

import io.distlock.diagnostics.Printable;
import java.time.Instant;

/**
 * A branch that ended on its own, and possibly against the decision: an operator finished it by hand, or its resource gave up.
 * A decision record also uses this form to mark an {@linkplain #isUnconfirmed() unconfirmed} branch. Immutable.
 *
 * @param branch which
 * @param outcome what became of it
 * @param message why, for display: in one line, with at most 512 characters
 * @param noticedAt when it was noticed, by the wall clock, for display
 */
public record Heuristic(BranchId branch, HeuristicOutcome outcome, String message, Instant noticedAt) {

    private static final int MESSAGE_LENGTH_MAX = 512;

    /** Part of the stored format. Earlier releases read a hazard, and therefore keep the decision too. */
    private static final String UNCONFIRMED = "[distlock:unconfirmed]";

    public Heuristic {
        message = Printable.of(message, MESSAGE_LENGTH_MAX);
        if (message.length() > MESSAGE_LENGTH_MAX) {
            message = message.substring(0, MESSAGE_LENGTH_MAX);
        }
    }

    /** Returns the note that keeps a COMMIT decision because no process has confirmed the commit of this branch. */
    public static Heuristic unconfirmed(BranchId branch, Instant noticedAt) {
        return new Heuristic(branch, HeuristicOutcome.HAZARD, UNCONFIRMED, noticedAt);
    }

    /** Whether this is an {@link #unconfirmed} note, which is normal after a crash and needs no operator. */
    public boolean isUnconfirmed() {
        return outcome == HeuristicOutcome.HAZARD && message.equals(UNCONFIRMED);
    }
}
