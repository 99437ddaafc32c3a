package io.distlock.sameness;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.sameness.Node.Argument;
import io.distlock.sameness.Node.Locked;
import io.distlock.sameness.Node.Step;
import io.distlock.sameness.Node.Transaction;
import io.distlock.sameness.Prediction.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.convert.DurationStyle;

/**
 * Without a rival, a request shows and stores the same with a lock as without it, except for what {@link Prediction} derives from its flow.
 * A seed gives a {@link Model} and a {@link Flow}. A failure prints the seed and a shrunk flow.
 *
 * <p>By default, it runs a sample of fixed seeds. These properties instead put a lock of each {@link Form} at each position:
 * {@code -Dsameness.seeds=7,42}, or {@code -Dsameness.duration=5m} for consecutive seeds from {@code sameness.first-seed}.
 * {@code -Dsameness.isolation=READ_COMMITTED} replaces the database's default.
 */
@Tag("smoke")
@Tag("database")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SamenessIT {

    /** As many as have every kind of collection. */
    private static final int SEEDS_PER_APPLICATION = 44;

    private final DatabaseServer database = DatabaseServer.start(Map.of());
    private final RedisNode redis = RedisNode.start(RedisOptions.defaults());
    private final List<String> differences = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    @AfterAll
    void stop() {
        redis.close();
        database.close();
    }

    @Test
    void aLockChangesOnlyWhatIsDocumented(@TempDir Path folder) throws IOException {
        String seeds = System.getProperty("sameness.seeds");
        String duration = System.getProperty("sameness.duration");
        Long first = Long.getLong("sameness.first-seed");

        if (seeds != null) {
            check(Stream.of(seeds.split(",")).map(Long::valueOf).toList(), false, () -> true, folder);
        } else if (duration != null || first != null) {
            Duration length = DurationStyle.detectAndParse(Objects.requireNonNullElse(duration, "1m"));
            long end = System.nanoTime() + length.toNanos();
            BooleanSupplier hasTime = () -> counts.isEmpty() || System.nanoTime() - end < 0;
            for (long next = Objects.requireNonNullElse(first, 0L);
                    hasTime.getAsBoolean();
                    next += SEEDS_PER_APPLICATION) {
                check(seedsFrom(next), false, hasTime, folder);
            }
        } else {
            check(seedsFrom(0), true, () -> true, folder);
        }

        System.out.println("Sameness: " + counts);
        assertThat(differences.size())
                .withFailMessage(() -> String.join("\n", differences))
                .isZero();
        if (seeds == null && duration == null && first == null) {
            assertThat(counts).containsKeys(Effect.REFRESH.name(), Effect.STALE_WRITE.name());
            assertThat(counts.get("ending with success")).isGreaterThan(counts.get("flows") / 2);
        }
    }

    private static List<Long> seedsFrom(long first) {
        return LongStream.range(first, first + SEEDS_PER_APPLICATION).boxed().toList();
    }

    private void check(List<Long> seeds, boolean isSample, BooleanSupplier hasTime, Path folder) throws IOException {
        List<Model> models =
                seeds.stream().map(seed -> Flow.of(seed).model()).distinct().toList();
        try (Shop shop = new Shop(models, Files.createTempDirectory(folder, "models"), database, redis)) {
            assertThatHarmIsFound(shop, models.get(0));
            seeds.stream().takeWhile(seed -> hasTime.getAsBoolean()).forEach(seed -> check(shop, seed, isSample));
        }
    }

    private void check(Shop shop, long seed, boolean isSample) {
        counts.merge("seeds", 1, Integer::sum);
        for (Flow flow : withLocks(seed, isSample)) {
            Comparison comparison = Comparison.of(shop, flow);
            counts.merge("flows", 1, Integer::sum);
            counts.merge("ending with " + comparison.expected().ending(), 1, Integer::sum);
            comparison.effects().forEach(effect -> counts.merge(effect.name(), 1, Integer::sum));
            if (comparison.differs()) {
                Flow shrunk = Variants.shrink(
                        flow, smaller -> Comparison.of(shop, smaller).differsLike(comparison));
                differences.add("Seed " + seed + ": " + Comparison.of(shop, shrunk));
                System.out.println(differences.get(differences.size() - 1));
                return;
            }
        }
    }

    /** The negative control is a lock that clears the session, and so loses a pending change. */
    private static void assertThatHarmIsFound(Shop shop, Model model) {
        Node change = new Step(Action.RAISE_AMOUNT, Flow.ORDINARY);
        Node lock = new Locked(Form.READ_HANDLE, Argument.NOTHING, Flow.ORDINARY, List.of());
        Flow flow = new Flow(model, false, List.of(new Transaction(List.of(change, lock))));
        Observer clearing = new Observer() {
            @Override
            public void locked(Form form, List<Object> arguments, Runnable call) {
                shop.entities().clear();
            }
        };

        Outcome expected = shop.runWithoutLocks(flow, shop.prediction(flow));

        assertThat(expected.failure()).isNull();
        assertThat(expected.matches(shop.runWithoutLocks(flow, clearing))).isFalse();
    }

    /** The sample has one form at every third position, or at each if a bulk update can cause a refusal. */
    private static List<Flow> withLocks(long seed, boolean isSample) {
        SplittableRandom random = new SplittableRandom(seed);
        int stride = Flow.of(seed).has(Action.BULK_UPDATE) ? 1 : 3;
        List<Flow> flows = new ArrayList<>();
        for (Form form : Form.values()) {
            List<Flow> positions = Variants.withLocks(Flow.of(seed), form, random);
            for (int i = 0; i < positions.size(); i++) {
                if (!isSample
                        || (i % stride == 0
                                && (seed + i) % Form.values().length
                                        == List.of(Form.values()).indexOf(form))) {
                    flows.add(positions.get(i));
                }
            }
        }
        return flows;
    }
}
