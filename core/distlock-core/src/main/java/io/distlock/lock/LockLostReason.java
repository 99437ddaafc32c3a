package io.distlock.lock;

/** Why a lock was lost, as far as its holder can tell. */
public enum LockLostReason {
    /** The store has no record of it: it was evicted or deleted, a server has lost it, or its lease was over there. */
    RECORD_GONE("its record is no longer in the store"),

    /** The store has given it to another owner, or had seen a later one when the fencing token was checked. */
    OTHER_OWNER("another owner holds it"),

    /** The store refused its renewals, or did not answer them, until the lease was over. */
    RENEWAL_FAILED("it could not be renewed"),

    /** The process did not run for longer than the lease allows: it was suspended, or starved. */
    PROCESS_STALLED("this process was paused for too long to renew it"),

    /** Its maximum hold time expired, so it was released. */
    MAX_HOLD_TIME("its maximum hold time expired"),

    /** An operator released it by force. */
    FORCED_RELEASE("it was forcibly released"),

    /** The application itself ended it: it released the lock before, or closed the store or its client while it stopped. */
    APPLICATION("the application released it or has stopped"),

    /** The store says that it was lost, and not why. */
    UNKNOWN("the store reported no reason");

    private final String description;

    LockLostReason(String description) {
        this.description = description;
    }

    /** Why a handle is not valid any more; asks nobody. A valid one has {@link #UNKNOWN}. */
    public static LockLostReason of(LockHandle handle) {
        try {
            handle.requireValid();
            return UNKNOWN;
        } catch (LockLostException e) {
            return e.reason();
        } catch (IllegalStateException e) {
            return APPLICATION; // it was released
        }
    }

    /** The reason in words, as the end of a sentence. */
    public String description() {
        return description;
    }
}
