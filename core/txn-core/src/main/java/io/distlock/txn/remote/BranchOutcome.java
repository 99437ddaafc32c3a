package io.distlock.txn.remote;

import io.distlock.txn.HeuristicOutcome;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;

/** What a service says of its branch, after an order or when it is asked. Signed, so that no gateway's answer passes for it. */
enum BranchOutcome {
    COMMITTED("committed", 200),
    ROLLED_BACK("rolled-back", 200),
    PREPARED("prepared", 200),
    /** Not ended yet, because its work is going on or something failed: tell it again. */
    UNFINISHED("unfinished", 503),
    /** This instance finds nothing to commit and has no witness. The status directs the retry to another instance. */
    UNCONFIRMED("unconfirmed", 503),
    /** This instance lacks a store that the vote names, so it knows nothing that contradicts another instance. */
    ELSEWHERE("elsewhere", 503),
    /** It never heard of the branch, or no longer knows. */
    UNKNOWN("unknown", 404),
    /** Part of it committed, part rolled back. */
    MIXED("mixed", 409),
    /** Nobody can tell. */
    HAZARD("hazard", 409);

    final String text;
    final int status;

    BranchOutcome(String text, int status) {
        this.text = text;
        this.status = status;
    }

    /** Returns the heuristic outcome that the initiator records if this is the response to its command. */
    Optional<HeuristicOutcome> contradicting(BranchCommand.Kind command) {
        if (command == BranchCommand.Kind.STATUS) {
            return Optional.empty();
        }
        boolean commit = command == BranchCommand.Kind.COMMIT;
        return switch (this) {
            case COMMITTED -> commit ? Optional.empty() : Optional.of(HeuristicOutcome.COMMITTED);
            case ROLLED_BACK -> commit ? Optional.of(HeuristicOutcome.ROLLED_BACK) : Optional.empty();
            case MIXED -> Optional.of(HeuristicOutcome.MIXED);
            case HAZARD -> Optional.of(HeuristicOutcome.HAZARD);
            case PREPARED, UNFINISHED, UNCONFIRMED, ELSEWHERE, UNKNOWN -> Optional.empty();
        };
    }

    String write(RemoteKeys keys, String nonce) {
        return SignedHeader.OUTCOME.write(keys, "n=" + nonce + ";o=" + text, "");
    }

    /** Empty unless it is the answer to the command of that nonce. */
    static Optional<BranchOutcome> read(RemoteKeys keys, List<String> values, String nonce) {
        if (!(SignedHeader.OUTCOME.read(keys, values, "") instanceof Verified.Accepted<Matcher> verified)
                || !verified.value().group("n").equals(nonce)) {
            return Optional.empty();
        }
        for (BranchOutcome outcome : values()) {
            if (outcome.text.equals(verified.value().group("o"))) {
                return Optional.of(outcome);
            }
        }
        return Optional.empty();
    }
}
