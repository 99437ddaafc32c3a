package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.LockKey;
import io.distlock.lock.OptimisticConflictException;
import io.distlock.lock.VersionManager;
import io.distlock.lock.VersionMark;
import io.distlock.lock.VersionedResource;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call under an optimistic lock, from the reading of the version to its publication. The first transaction
 * that is about to commit marks the resource; what commits later in the same attempt goes under the same mark. Confined to the
 * thread of the call.
 */
public final class OptimisticAttempt {

    private final VersionManager manager;
    private final VersionedResource resource;
    private final long version;
    private @Nullable VersionMark mark;
    private boolean isJoined;
    private boolean transactionBegun;
    private boolean commitUnderWay;
    private boolean committed;
    private boolean unknown;
    private boolean worksUnderMark;
    private boolean outlived;
    private boolean hasEnded;

    OptimisticAttempt(VersionManager manager, VersionedResource resource, long version) {
        this.manager = manager;
        this.resource = resource;
        this.version = version;
    }

    boolean isOf(VersionManager other, LockKey key) {
        return other == manager && key.equals(resource.key());
    }

    /** Adds the remedy to a conflict inside an enclosing transaction. */
    static OptimisticConflictException notRetried(OptimisticConflictException conflict) {
        return new OptimisticConflictException(
                conflict.getMessage()
                        + ". The call cannot be retried inside an enclosing transaction. Put the optimistic lock on the method that begins"
                        + " the transaction, or use the mode EXCLUSIVE.",
                conflict);
    }

    /** The attempt belongs to an enclosing transaction, so it is the only one. */
    void joinTransaction() {
        isJoined = true;
    }

    void transactionBegun() {
        transactionBegun = true;
    }

    boolean hasSeenTransaction() {
        return transactionBegun;
    }

    /** Whether work of this attempt cannot be taken back: it is committed, or may be, or had no transaction. */
    boolean mustNotRunAgain() {
        return worksUnderMark || committed || commitUnderWay || unknown;
    }

    /** For work without a transaction: from here on nobody else works. */
    void markBeforeWork() {
        mark = resource.mark(version);
        worksUnderMark = true;
    }

    boolean hasMarked() {
        return mark != null;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** After the end: whether others may have begun before it. */
    boolean hasOutlivedItsMark() {
        return outlived;
    }

    /** @throws io.distlock.lock.OptimisticConflictException if the transaction must not commit */
    public void beforeCommit(boolean readOnly) {
        try {
            validateOrMark(readOnly);
        } catch (OptimisticConflictException conflict) {
            throw isJoined ? notRetried(conflict) : conflict;
        }
    }

    private void validateOrMark(boolean readOnly) {
        if (mark == null && readOnly) {
            resource.validate(version);
            return;
        }
        if (mark == null) {
            mark = resource.mark(version);
        }
        mark.requireValid();
        commitUnderWay = true;
    }

    /** @throws io.distlock.lock.OptimisticConflictException if there is a mark, and its time is over */
    public void requireMarkValid() {
        if (mark != null) {
            mark.requireValid();
        }
    }

    public void afterCommit() {
        committed |= commitUnderWay;
        commitUnderWay = false;
    }

    public void afterRollback() {
        commitUnderWay = false;
    }

    /** It cannot be told whether a commit took effect, or will. */
    public void outcomeUnknown() {
        unknown = true;
    }

    /** Publishes the next version, unless a commit may still take effect. */
    public void end() {
        hasEnded = true;
        if (mark == null) {
            return;
        }
        outlived = !mark.isValid();
        if (commitUnderWay || unknown) {
            mark.abandon();
        } else {
            mark.publish();
        }
    }
}
