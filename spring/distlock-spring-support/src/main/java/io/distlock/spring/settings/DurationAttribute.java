package io.distlock.spring.settings;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.AnnotationProblem;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * An attribute of an annotation that is a duration.
 *
 * @param place annotation and method, for messages
 * @param rule refuses what is out of range with an {@link IllegalArgumentException}
 */
public record DurationAttribute(String name, String place, Function<Duration, ?> rule, Problems problems) {

    /**
     * Reads the text as {@link DurationText} does, and reports a number without a unit.
     *
     * @param refusal makes the exception for a text that is no duration or out of range, of the problem and what to do
     */
    public Duration parse(String text, BiFunction<String, String, ? extends RuntimeException> refusal) {
        String typed = "%s = \"%s\"".formatted(name, text);
        DurationText.bareNumber(text)
                .ifPresent(number -> problems.reportAtStartup(
                        AnnotationProblem.DURATION_WITHOUT_UNIT, place, typed, number, number));
        Duration duration;
        try {
            duration = DurationText.parse(text);
        } catch (IllegalArgumentException e) {
            throw refusal.apply(typed + " is not a duration", DurationText.HELP);
        }
        try {
            rule.apply(duration);
        } catch (IllegalArgumentException e) {
            throw refusal.apply(
                    typed + ": " + DurationText.readable(String.valueOf(e.getMessage())), "Change the annotation.");
        }
        return duration;
    }
}
