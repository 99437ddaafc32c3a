package io.distlock.txn.autoconfigure.manager;

import java.lang.StackWalker.StackFrame;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** Recognizes code that runs once an outcome is final, where a rejection would only lose its work. Spring offers no API for that. */
public final class CallbackFrames {

    private CallbackFrames() {}

    /** Whether Spring is running an after-commit or after-completion callback on this thread. */
    static boolean isAfterCommit() {
        return StackWalker.getInstance().walk(frames -> frames.anyMatch(CallbackFrames::isAfterCommit));
    }

    /** As {@link #isAfterCommit()}, but also true in a callback of an incoming call, a step or a participant. */
    public static boolean isInAnyCallback() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> isAfterCommit(frame)
                        || frame.getClassName()
                                .equals("io.distlock.txn.autoconfigure.synchronization.DetachedCallbacks")
                        || frame.getClassName().equals("io.distlock.txn.engine.ParticipantCalls")
                        || frame.getClassName().equals("io.distlock.txn.tcc.TccBranchParticipant")));
    }

    private static boolean isAfterCommit(StackFrame frame) {
        return frame.getClassName().equals(TransactionSynchronizationUtils.class.getName())
                && frame.getMethodName().startsWith("invokeAfter");
    }
}
