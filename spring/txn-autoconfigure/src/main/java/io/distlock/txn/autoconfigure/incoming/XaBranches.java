package io.distlock.txn.autoconfigure.incoming;

import io.distlock.txn.BranchId;
import io.distlock.txn.xa.OutcomeMarkers;
import java.util.List;
import java.util.Optional;

/** What an incoming call needs to know about the XA resources of this service. Thread-safe; {@link #siblingsOf} and {@link #mark} block. */
public interface XaBranches {

    /** Whether they may prepare branches. If not, a call can only read from them. */
    boolean canPrepare();

    boolean isXa(String participant);

    /** The XA branches that earlier calls of the same transaction have prepared. */
    List<BranchId> siblingsOf(BranchId call) throws Exception;

    /** Writes a marker that commits or rolls back with this thread's call; empty if there is no table for it. */
    Optional<OutcomeMarkers.Marker> mark(BranchId call) throws Exception;
}
