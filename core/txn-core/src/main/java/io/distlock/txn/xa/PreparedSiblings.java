package io.distlock.txn.xa;

import io.distlock.txn.BranchId;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The branches that earlier calls of a transaction have prepared in one resource, on any instance.
 *
 * @param connectionsHeld how many of them occupy a pooled connection of this instance
 */
public record PreparedSiblings(List<BranchId> branches, long connectionsHeld) {

    /** The first call at every level; the numbers in between identify deliveries. */
    private static final Pattern FIRST_CALL = Pattern.compile("1\\.[0-9]+(\\.1\\.[0-9]+)*");

    /** Asks the resource, unless the call is the first of its transaction. Blocks. */
    public static PreparedSiblings of(XaParticipant resource, BranchId call) throws Exception {
        if (!resource.canPrepare() || FIRST_CALL.matcher(call.branch()).matches()) {
            return new PreparedSiblings(List.of(), 0);
        }
        List<BranchId> prepared = resource.sessions().call(XaScan::list).stream()
                .flatMap(xid -> BranchXid.read(xid).flatMap(ours -> ours.branchOf(resource.name())).stream())
                .filter(branch -> branch.transaction().equals(call.transaction()))
                .toList();
        return new PreparedSiblings(prepared, resource.sessionsHeldBy(call.transaction()));
    }
}
