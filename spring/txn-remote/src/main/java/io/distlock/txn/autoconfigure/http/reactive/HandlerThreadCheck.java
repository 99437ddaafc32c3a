package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.remote.RemoteBranch;
import org.springframework.http.HttpMethod;

/**
 * Reports a handler that has probably written on another thread than its branch's. Such writes cannot be observed, so the evidence is a
 * request that should write, and a branch that has nothing to commit.
 */
final class HandlerThreadCheck {

    private HandlerThreadCheck() {}

    /** To be called on the branch's thread before the vote, if the handler's result has completed on another one. */
    static void completedElsewhere(RemoteBranch branch, HttpMethod method, String handler) {
        boolean hasWork = ThreadTransaction.current()
                .filter(thread -> thread.mayHaveWritten() || thread.pendingMessages() + thread.otherBranches() > 0)
                .isPresent();
        if (hasWork || HttpMethod.GET.equals(method) || HttpMethod.HEAD.equals(method)) {
            return;
        }
        branch.subordinate()
                .problems()
                .application()
                .warn(CallProblem.HANDLER_ON_OTHER_THREAD, handler.isEmpty() ? "a request" : handler);
    }
}
