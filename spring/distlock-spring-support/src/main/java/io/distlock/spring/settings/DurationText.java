package io.distlock.spring.settings;

import io.distlock.diagnostics.ReadableDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.convert.DurationStyle;

/**
 * Durations as people write them in properties and annotations: {@code 30s}, {@code 30 S}, {@code 1.5s}, {@code 2min} or {@code PT30S}. A number without a unit is
 * milliseconds, as everywhere in Spring Boot.
 */
public final class DurationText {

    /** What a message offers instead of a text that is no duration. */
    public static final String HELP = "Write a number and its unit, as 500ms, 30s or 5m; or PT30S.";

    private static final Pattern SPACES = Pattern.compile("(?U)\\s+");
    private static final Pattern NUMBER = Pattern.compile("[+-]?0*[1-9]\\d*");

    /** The digits are bounded because {@link BigDecimal} parses them in quadratic time. No duration needs more. */
    private static final Pattern DECIMAL =
            Pattern.compile("(?i)([+-]?\\d{1,99}(?:\\.\\d{1,99})?)(ms|s|m|h|d)(?:(?<=m)in)?");

    private static final Pattern ISO =
            Pattern.compile("\\bPT(?=-?\\d)(?:-?\\d+H)?(?:-?\\d+M)?(?:-?\\d+(?:\\.\\d+)?S)?\\b");

    private DurationText() {}

    /** @throws IllegalArgumentException if this is no duration */
    public static Duration parse(String text) {
        Matcher decimal = DECIMAL.matcher(compact(text));
        try {
            if (!decimal.matches()) {
                return DurationStyle.detectAndParse(compact(text));
            }
            Duration unit = DurationStyle.detectAndParse("1" + decimal.group(2));
            BigDecimal seconds = new BigDecimal(decimal.group(1)).multiply(BigDecimal.valueOf(unit.toNanos(), 9));
            return Duration.ofSeconds(
                    seconds.toBigInteger().longValueExact(),
                    seconds.remainder(BigDecimal.ONE).movePointRight(9).longValueExact());
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("'%s' is too large or too precise for a duration".formatted(text), e);
        }
    }

    /** Returns the number if the text has no unit. Empty for 0, which is the same in all units. */
    static Optional<String> bareNumber(String text) {
        return Optional.of(compact(text)).filter(NUMBER.asMatchPredicate());
    }

    /** The message with its durations as one would type them: {@code PT0.03S} becomes {@code 30ms}. */
    public static String readable(String message) {
        return ISO.matcher(message).replaceAll(found -> ReadableDuration.of(Duration.parse(found.group())));
    }

    private static String compact(String text) {
        return SPACES.matcher(text).replaceAll("");
    }
}
