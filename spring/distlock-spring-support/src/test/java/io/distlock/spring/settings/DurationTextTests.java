package io.distlock.spring.settings;

import io.distlock.simulation.Seeds;
import io.distlock.simulation.check.FormatChecker;
import io.distlock.simulation.check.RandomText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DurationTextTests {

    private static final List<Function<Duration, String>> FORMS = List.of(
            Duration::toString,
            duration -> duration.toMillis() + "ms",
            duration -> duration.toMillis() + " MS",
            duration -> String.valueOf(duration.toMillis()),
            duration -> DurationText.readable(duration.toString()));

    @Test
    void durationIsReadBackOrRefused() {
        Seeds.first(30).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), "PTDHMSdhms.-+");
            Duration duration = Duration.ofMillis(simulation.random().nextLong(Integer.MAX_VALUE * 1_000L)
                    / (simulation.random().nextBoolean() ? 1 : 1_000_000));

            FORMS.forEach(form -> FormatChecker.ofOptional(form, DurationTextTests::parse)
                    .withManyForms()
                    .check(random, duration));
        });
    }

    /** Callers make a message of their own. */
    private static Optional<Duration> parse(String text) {
        try {
            return Optional.of(DurationText.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
