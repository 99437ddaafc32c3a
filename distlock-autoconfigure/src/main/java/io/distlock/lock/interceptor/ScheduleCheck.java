package io.distlock.lock.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.interceptor.operation.DistributedLockConfigurationException;
import io.distlock.lock.interceptor.operation.LockOperation;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/** Reports a job whose next trigger meets the minimum hold time of its previous run. A longer hold can be intended. Stateless. */
final class ScheduleCheck {

    private ScheduleCheck() {}

    static void check(LockOperation operation, StringValueResolver placeholders, Problems problems) {
        Optional<Duration> hold = operation.template().minHoldTime();
        if (hold.isPresent()
                && operation.optimistic().isEmpty()
                && AnnotatedElementUtils.getMergedRepeatableAnnotations(operation.method(), Scheduled.class).stream()
                        .anyMatch(schedule -> hold.equals(rateOf(schedule, placeholders)))) {
            problems.reportAtStartup(
                    LockProblem.HOLD_EQUALS_RATE,
                    DistributedLockConfigurationException.describe(operation.method()),
                    operation.name());
        }
    }

    private static Optional<Duration> rateOf(Scheduled schedule, StringValueResolver placeholders) {
        ChronoUnit unit = schedule.timeUnit().toChronoUnit();
        try {
            return schedule.fixedRateString().isEmpty()
                    ? Optional.of(Duration.of(schedule.fixedRate(), unit))
                    : Optional.ofNullable(placeholders.resolveStringValue(schedule.fixedRateString()))
                            .map(text -> DurationFormatterUtils.detectAndParse(
                                    text, DurationFormat.Unit.fromChronoUnit(unit)));
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Optional.empty(); // an expression, which only Spring evaluates, or a value that Spring reports
        }
    }
}
