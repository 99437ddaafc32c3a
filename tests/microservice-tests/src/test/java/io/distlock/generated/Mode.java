package io.distlock.generated;

/** How a program runs. All modes except {@code ALONE} use the application that has distlock. */
enum Mode {
    ALONE,
    UNANNOTATED,
    INITIATOR_COMMIT,
    INITIATOR_ROLLBACK,
    CALL_COMMIT,
    CALL_ROLLBACK;

    boolean isInitiator() {
        return this == INITIATOR_COMMIT || this == INITIATOR_ROLLBACK;
    }

    boolean isCall() {
        return this == CALL_COMMIT || this == CALL_ROLLBACK;
    }

    boolean rollsBack() {
        return this == INITIATOR_ROLLBACK || this == CALL_ROLLBACK;
    }
}
