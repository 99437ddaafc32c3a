package io.distlock.generated;

/** How a program runs. */
enum Mode {
    /** Without distlock. */
    ALONE,
    /** Without distlock, inside one enclosing transaction. */
    ENCLOSED,
    UNANNOTATED,
    INITIATOR_COMMIT,
    INITIATOR_ROLLBACK,
    CALL_COMMIT,
    CALL_ROLLBACK,
    /** As an initiator with local transactions. The other modes with distlock use joined connections. */
    LOCAL_COMMIT,
    LOCAL_ROLLBACK;

    boolean isCall() {
        return this == CALL_COMMIT || this == CALL_ROLLBACK;
    }

    boolean isLocal() {
        return this == LOCAL_COMMIT || this == LOCAL_ROLLBACK;
    }

    boolean rollsBack() {
        return this == INITIATOR_ROLLBACK || this == CALL_ROLLBACK || this == LOCAL_ROLLBACK;
    }
}
