package io.distlock.sameness;

/** A way to run code under a lock. */
enum Form {
    ANNOTATION,
    TRANSACTIONAL_ANNOTATION,
    HANDLE,
    REQUIRES_NEW_ANNOTATION,
    RUN,
    READ_ANNOTATION,
    BOUND_HANDLE,
    AFTER_METHOD_ANNOTATION,
    READ_HANDLE,
    AFTER_METHOD_HANDLE;

    boolean isHandle() {
        return name().endsWith("HANDLE");
    }

    /** Whether a writing transaction that begins under the lock takes the database's advisory lock. */
    boolean coversLaterTransactions() {
        return this != READ_ANNOTATION && this != READ_HANDLE && this != AFTER_METHOD_HANDLE;
    }

    /** Whether a transaction in which the lock is acquired keeps it. */
    boolean lastsUntilCommit() {
        return switch (this) {
            case ANNOTATION, TRANSACTIONAL_ANNOTATION, READ_ANNOTATION, RUN, HANDLE, BOUND_HANDLE -> true;
            case REQUIRES_NEW_ANNOTATION, AFTER_METHOD_ANNOTATION, READ_HANDLE, AFTER_METHOD_HANDLE -> false;
        };
    }
}
