package io.distlock.generated;

import java.util.List;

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
    CALL_ROLLBACK;

    /** Those that are compared with the runs without distlock. */
    static List<Mode> withDistlock() {
        return List.of(UNANNOTATED, INITIATOR_COMMIT, INITIATOR_ROLLBACK, CALL_COMMIT, CALL_ROLLBACK);
    }

    boolean isCall() {
        return this == CALL_COMMIT || this == CALL_ROLLBACK;
    }

    boolean rollsBack() {
        return this == INITIATOR_ROLLBACK || this == CALL_ROLLBACK;
    }
}
