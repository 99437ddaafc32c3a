package io.distlock.txn;

import io.distlock.diagnostics.Printable;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Identity of a branch: the work of one participant in one transaction. Immutable.
 *
 * @param transaction what the branch belongs to
 * @param branch identity within the transaction, such as {@code 2}, or {@code 2.1} for a branch that branch 2 has opened;
 *     {@code [0-9.]}, 1 to 32 characters
 * @param participant name of the participant that finishes the branch on any instance of its service; {@code [A-Za-z0-9._:-]},
 *     1 to 64 characters
 */
public record BranchId(TransactionId transaction, String branch, String participant) {

    private static final int BRANCH_LENGTH_MAX = 32;
    private static final int PARTICIPANT_LENGTH_MAX = 64;
    private static final Pattern STORES =
            Pattern.compile("^([0-9]+[.][0-9]+(?:[.][0-9]+[.][0-9]+)*)[.]0[0-9]*[.][0-9]+(?=[.][0-9]+$)");

    public BranchId {
        if (!isBranch(branch)) {
            throw new IllegalArgumentException(
                    "Branch must match [0-9.]{1,%d}, not '%s'".formatted(BRANCH_LENGTH_MAX, Printable.of(branch)));
        }
        if (!isParticipant(participant)) {
            throw new IllegalArgumentException("Name of a participant must match [A-Za-z0-9._:-]{1,%d}, not '%s'"
                    .formatted(PARTICIPANT_LENGTH_MAX, Printable.of(participant)));
        }
    }

    /** Whether this is one of the branches that another one has opened, such as {@code 2.1} of {@code 2}, but not {@code 2.1.7}. */
    public boolean isOpenedBy(BranchId other) {
        int dot = branch.lastIndexOf('.');
        return dot > 0
                && transaction.equals(other.transaction)
                && branch.substring(0, dot).equals(other.branch);
    }

    /** Whether this is at any depth below a branch of its transaction, such as {@code 2.1.7} below {@code 2}. */
    public boolean isBelow(String ancestor) {
        return branch.startsWith(ancestor + ".");
    }

    /**
     * Returns the parts of the branch's number, from the outermost. The two parts that name the store of a branch, of which the first
     * starts with {@code 0}, are omitted.
     */
    public List<String> levels() {
        return List.of(STORES.matcher(branch).replaceFirst("$1").split("[.]", -1));
    }

    /** Whether this branch has higher {@link #levels} than another one of its transaction: {@code 10} is after {@code 9.2}, which is after {@code 9}. */
    public boolean isAfter(BranchId other) {
        Comparator<String> numerically =
                Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());
        return Arrays.compare(levels().toArray(String[]::new), other.levels().toArray(String[]::new), numerically) > 0;
    }

    /** Transaction, branch and participant, joined by a slash. It is unique and stable, so it can serve as an idempotency key. */
    @Override
    public String toString() {
        return transaction + "/" + branch + "/" + participant;
    }

    /** Without a regular expression, as the next one: every message about a branch makes its identity anew. */
    private static boolean isBranch(String text) {
        if (text.isEmpty() || text.length() > BRANCH_LENGTH_MAX) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isDigit(c) && c != '.') {
                return false;
            }
        }
        return true;
    }

    private static boolean isParticipant(String text) {
        if (text.isEmpty() || text.length() > PARTICIPANT_LENGTH_MAX) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            if (!letter && !isDigit(c) && c != ':' && c != '.' && c != '_' && c != '-') {
                return false;
            }
        }
        return true;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
