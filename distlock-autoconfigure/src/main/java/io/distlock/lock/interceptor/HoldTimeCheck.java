package io.distlock.lock.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.OnBusy;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.spring.proxy.Findings;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/** Reports a minimum hold time that does not fit the schedule or the retries of its method. Immutable. */
record HoldTimeCheck(LockOperation operation, Duration waitTime, StringValueResolver placeholders, Problems problems) {

    /** Its advice precedes the lock's. By default, that of Spring Retry and Resilience4j runs under the lock. */
    private static final String RETRYABLE = "org.springframework.resilience.annotation.Retryable";

    private static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    void check(Class<?> type) {
        Optional<Duration> hold = operation.template().minHoldTime();
        if (operation.optimistic().isPresent() || hold.filter(Duration::isZero).isPresent()) {
            return;
        }
        boolean skips = operation.onBusy() == OnBusy.SKIP;
        MergedAnnotations annotations = annotationsOf(operation.method());
        annotations.stream(Scheduled.class).forEach(schedule -> {
            if (isCron(schedule) && !outlasts(waitTime) && !annotations.isPresent(SCHEDULER_LOCK)) {
                report(LockProblem.CRON_WITHOUT_HOLD_TIME);
            } else if (hold.isPresent() && hold.equals(duration(schedule, "fixedRate"))) {
                report(skips && waitTime.isZero() ? LockProblem.HOLD_EQUALS_RATE : LockProblem.BUSY_AFTER_OWN_CALL);
            }
        });
        MergedAnnotation<Annotation> retry =
                (annotations.isPresent(RETRYABLE) ? annotations : annotationsOf(type)).get(RETRYABLE);
        if (retry.isPresent() && hold.isPresent() && operation.holdOnFailure()) {
            boolean isBusy = duration(retry, "delay")
                    .map(waitTime::plus)
                    .filter(this::outlasts)
                    .isPresent();
            report(skips && isBusy ? LockProblem.RETRY_MEETS_HOLD_TIME : LockProblem.BUSY_AFTER_OWN_CALL);
        }
    }

    private boolean outlasts(Duration time) {
        return operation.template().minHoldTime().orElse(Duration.ZERO).compareTo(time) > 0;
    }

    /** An expression, which only Spring evaluates, may disable the job. */
    private boolean isCron(MergedAnnotation<?> schedule) {
        return text(schedule, "cron")
                .filter(cron -> !cron.isEmpty() && !cron.equals(Scheduled.CRON_DISABLED) && !cron.contains("#{"))
                .isPresent();
    }

    /** Reads an attribute and its variant for text, which takes precedence. */
    private Optional<Duration> duration(MergedAnnotation<?> annotation, String attribute) {
        ChronoUnit unit = annotation.getEnum("timeUnit", TimeUnit.class).toChronoUnit();
        try {
            return annotation.getString(attribute + "String").isEmpty()
                    ? Optional.of(Duration.of(annotation.getLong(attribute), unit))
                    : text(annotation, attribute + "String")
                            .map(text -> DurationFormatterUtils.detectAndParse(
                                    text, DurationFormat.Unit.fromChronoUnit(unit)));
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Optional.empty(); // an expression, which only Spring evaluates, or a value that Spring reports
        }
    }

    private Optional<String> text(MergedAnnotation<?> annotation, String attribute) {
        try {
            return Optional.ofNullable(placeholders.resolveStringValue(annotation.getString(attribute)));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // a missing property, which Spring reports
        }
    }

    private void report(LockProblem problem) {
        problems.reportAtStartup(problem, Findings.describe(operation.method()), operation.name());
    }

    private static MergedAnnotations annotationsOf(AnnotatedElement element) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY);
    }
}
