package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.StoreCheck;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.remote.Refusal.Reason;
import io.distlock.txn.spi.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/**
 * The votes that travel back with the response of a call: first that of the called service, then those of services that it has called. The
 * nonce of the call ties them to it. Immutable.
 */
record CallAnswer(String nonce, List<VotedBranch> votes) {

    CallAnswer {
        votes = List.copyOf(votes);
    }

    String write(RemoteKeys keys) {
        String branches = votes.stream()
                .map(voted -> voted.branch().branch() + "@"
                        + RemoteParticipant.targetOf(voted.branch().participant()) + "=" + letter(voted.vote())
                        + (voted.count() > 0 ? voted.count() : ""))
                .collect(Collectors.joining("+"));
        return SignedHeader.ANSWER.write(keys, "n=" + nonce + ";b=" + branches, "");
    }

    /** Reads the answer to a call; it must be one of the called service, and name only branches below that of the call. */
    static Verified<CallAnswer> read(RemoteKeys keys, List<String> values, CallContext call) {
        return SignedHeader.ANSWER.read(keys, values, "").then(fields -> read(fields, call));
    }

    private static Verified<CallAnswer> read(Matcher fields, CallContext call) {
        if (!fields.group("n").equals(call.nonce())) {
            return Verified.refused(Reason.OTHER_CALL);
        }
        try {
            List<VotedBranch> votes = new ArrayList<>();
            for (String branch : fields.group("b").split("\\+")) {
                votes.add(voted(call.transaction(), branch));
            }
            return isOf(call, votes)
                    ? new Verified.Accepted<>(new CallAnswer(call.nonce(), votes))
                    : Verified.refused(Reason.OTHER_CALL);
        } catch (IllegalArgumentException notABranch) {
            return Verified.refused(Reason.MALFORMED, SignedHeader.ANSWER.header);
        }
    }

    private static boolean isOf(CallContext call, List<VotedBranch> votes) {
        BranchId first = votes.get(0).branch();
        return first.participant().equals(RemoteParticipant.nameOf(call.audience()))
                && BranchNumber.isDirectlyBelow(first.branch(), call.branch())
                && votes.stream()
                        .skip(1)
                        .map(VotedBranch::branch)
                        .allMatch(branch -> branch.isBelow(first.branch()) || isStoreCheckOf(call, branch));
    }

    private static boolean isStoreCheckOf(CallContext call, BranchId branch) {
        return call.acceptsStoreCheck()
                && branch.participant().equals(RemoteParticipant.nameOf(call.audience()))
                && StoreCheck.callOf(branch.branch())
                        .filter(call.branch()::equals)
                        .isPresent();
    }

    private static VotedBranch voted(TransactionId transaction, String text) {
        int at = text.indexOf('@');
        int equals = text.lastIndexOf('=');
        BranchId branch = new BranchId(
                transaction,
                BranchNumber.require(text.substring(0, at)),
                RemoteParticipant.nameOf(text.substring(at + 1, equals)));
        String count = text.substring(equals + 2);
        return new VotedBranch(branch, vote(text.charAt(equals + 1)), count.isEmpty() ? 0 : Integer.parseInt(count));
    }

    private static String letter(Vote vote) {
        return switch (vote) {
            case PREPARED -> "P";
            case READ_ONLY -> "R";
            case ROLLBACK -> "N";
        };
    }

    private static Vote vote(char letter) {
        return switch (letter) {
            case 'P' -> Vote.PREPARED;
            case 'R' -> Vote.READ_ONLY;
            default -> Vote.ROLLBACK;
        };
    }
}
