package io.distlock.diagnostics;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings of one problem: once for the same arguments or, for a recurring problem, at a limited rate. Thread-safe. */
final class ProblemLog {

    static final int DISTINCT_MAX = 1_000;
    static final int PER_MINUTE = 100;

    private final Problem problem;
    private final Logger log;
    private final RateLimit rate;
    private final Set<List<String>> logged = new HashSet<>(); // guarded by this

    ProblemLog(Problem problem, LongSupplier nanoTime) {
        this.problem = problem;
        this.log = LoggerFactory.getLogger(problem.definition().loggerName());
        this.rate = new RateLimit(PER_MINUTE, nanoTime);
    }

    /** Returns false if the occurrence was only logged at DEBUG level. */
    boolean write(Definition definition, Object[] arguments) {
        boolean recurs = problem.isLoggedEachTime();
        RateLimit.Position position = recurs ? rate.next(problem.id()) : remember(arguments);
        switch (position) {
            case WITHIN -> log.warn("{} {}", definition.describe(arguments), problem.tag());
            case LAST ->
                log.warn(
                        "{} ({} such warnings are logged at DEBUG level.) {}",
                        definition.describe(arguments),
                        recurs ? "For up to a minute, further" : "Further",
                        problem.tag());
            case BEYOND -> log.atDebug().log(() -> definition.describe(arguments) + " " + problem.tag());
        }
        return position != RateLimit.Position.BEYOND;
    }

    private RateLimit.Position remember(Object[] arguments) {
        List<String> subject = Arrays.stream(arguments)
                .filter(argument -> !(argument instanceof Detail))
                .map(String::valueOf)
                .toList();
        synchronized (this) {
            if (logged.size() == DISTINCT_MAX || !logged.add(subject)) {
                return RateLimit.Position.BEYOND;
            }
            return logged.size() == DISTINCT_MAX ? RateLimit.Position.LAST : RateLimit.Position.WITHIN;
        }
    }
}
