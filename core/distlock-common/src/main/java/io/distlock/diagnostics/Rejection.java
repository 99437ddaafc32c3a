package io.distlock.diagnostics;

import java.io.Serial;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the problem of an exception. It is attached as a suppressed exception, because callers rely on the type that they catch. */
public final class Rejection extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final Problem problem;

    private Rejection(Problem problem) {
        super(problem.id(), null, false, false);
        this.problem = problem;
    }

    /** Returns the problem for which this exception was created. Its causes are not searched. */
    public static Optional<Problem> problemOf(Throwable exception) {
        return Stream.of(exception.getSuppressed())
                .filter(Rejection.class::isInstance)
                .map(mark -> ((Rejection) mark).problem)
                .findFirst();
    }

    static <E extends Throwable> E mark(E exception, Problem problem) {
        exception.addSuppressed(new Rejection(problem));
        return exception;
    }
}
