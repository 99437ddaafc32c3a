package io.distlock.diagnostics.catalog;

import io.distlock.diagnostics.Problem;
import java.util.List;
import java.util.stream.Stream;

/** Lists the problems of all features, also of absent starters, so that services can share one configuration. */
public final class Catalogs {

    private Catalogs() {}

    /** In the order of the manual. */
    public static List<Problem> problems() {
        return Stream.<Problem[]>of(
                        ConfigProblem.values(),
                        AnnotationProblem.values(),
                        LockProblem.values(),
                        ConsensusProblem.values(),
                        TransactionProblem.values(),
                        JoinedProblem.values(),
                        JtaProblem.values(),
                        DatabaseProblem.values(),
                        CacheProblem.values(),
                        CallProblem.values(),
                        TccProblem.values(),
                        MessageProblem.values(),
                        IdempotencyProblem.values())
                .flatMap(Stream::of)
                .toList();
    }
}
