package io.distlock.annotations;

import java.util.List;

/** Runs the table of attempts on Spring Boot 3, which lacks annotations that {@code StackedAnnotationsIT} uses. */
class Boot3AttemptsIT extends AttemptTable {

    /** The adapter does not support JTA. */
    @Override
    List<Mode> modes() {
        return List.of(Mode.JOINED);
    }
}
