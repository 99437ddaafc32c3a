package io.distlock.benchmarks.services.driver;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The environment variables that README.md describes.
 *
 * @param latencies the round-trip time that each network adds
 * @param cold length of the first load
 * @param warmUp limit of the warm-up of one contender
 * @param slice length of one measured turn
 * @param log scope of distlock's decision log
 */
record Settings(
        List<String> contenders,
        List<Duration> latencies,
        Duration cold,
        Duration warmUp,
        int rounds,
        Duration slice,
        String log) {

    private static final List<String> CONTENDERS =
            List.of("baseline", "distlock_tcc", "seata_tcc", "manual_2pc", "distlock_xa", "seata_at");

    Settings {
        if (!CONTENDERS.containsAll(contenders)) {
            throw new IllegalArgumentException("CONTENDERS must be among " + CONTENDERS + ", not " + contenders);
        }
        if (!Set.of("service", "shared").contains(log)) {
            throw new IllegalArgumentException("LOG must be service or shared, not " + log);
        }
        if (rounds < 1) {
            throw new IllegalArgumentException("ROUNDS must be at least 1, not " + rounds);
        }
    }

    static Settings fromEnvironment() {
        boolean quick = isSet("QUICK");
        return new Settings(
                List.of(text("CONTENDERS", String.join(",", CONTENDERS)).split(",", -1)),
                Stream.of(text("LATENCIES_MS", "0,1").split(",", -1))
                        .map(millis -> Duration.ofMillis(Integer.parseUnsignedInt(millis)))
                        .distinct()
                        .toList(),
                Duration.ofSeconds(quick ? 2 : 10),
                Duration.ofMillis(number("WARMUP_MS", quick ? 0 : 300_000)),
                number("ROUNDS", quick ? 1 : 5),
                Duration.ofMillis(number("SLICE_MS", quick ? 500 : 2000)),
                text("LOG", "service"));
    }

    static boolean isSet(String flag) {
        return number(flag, 0) == 1;
    }

    static String text(String name, String otherwise) {
        return System.getenv().getOrDefault(name, otherwise);
    }

    private static int number(String name, int otherwise) {
        return Integer.parseInt(text(name, Integer.toString(otherwise)));
    }
}
