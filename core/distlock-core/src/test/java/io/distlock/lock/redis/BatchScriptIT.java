package io.distlock.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.distlock.devservers.RedisServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares results, stored data, expiry and notifications of batched and single calls, for every call in every state of a lock. */
class BatchScriptIT {

    /** Combinations of the parts that {@code compare_batch.lua} defines. */
    private static final List<String> WITHOUT_RECORD = List.of(
            "free",
            "oldToken",
            "expiringToken",
            "lastingToken",
            "recentToken",
            "futureToken",
            "lastToken",
            "foreignToken",
            "listToken",
            "staleReaders");

    private static final List<String> WITH_RECORD = List.of(
            "own oldToken",
            "own staleReaders",
            "offered",
            "held",
            "heldByLongerName",
            "ownShare",
            "ownShare shared",
            "expiredShare",
            "shared",
            "foreignRecord",
            "listRecord");

    private static final List<String> QUEUES =
            List.of("waiter", "queued waiter", "waitingReader waiter", "deadWaiter", "listQueue");

    /** Lease, tokens, queue and share. */
    private static final List<String> ACQUIRES = List.of(
            "acquire 30000 1 1 0",
            "acquire 30000 3 0 0",
            "acquire 500 4 1 0",
            "acquire 500 1 1 1",
            "acquire 9 1 0 1",
            "acquire 500 5000 1 0");

    /** How long to keep the lock. */
    private static final List<String> RELEASES = List.of("release 0", "release 700");

    private static RedisServer redis;

    private record Case(String state, String call) {}

    @BeforeAll
    static void startServer() {
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopServer() {
        redis.close();
    }

    @Test
    void batchHasTheEffectOfSingleCalls() throws IOException {
        assertThat(differences(LuaScript.BATCH.text())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource
    void deliberateBugIsFound(String correct, String wrong) throws IOException {
        assertThat(LuaScript.BATCH.text()).containsOnlyOnce(correct);

        assertThat(differences(LuaScript.BATCH.text().replace(correct, wrong))).isNotEmpty();
    }

    static Stream<Arguments> deliberateBugIsFound() {
        return Stream.of(
                arguments("KEYS, 1, records + acquires", "KEYS, 1, records"),
                arguments("unpack(KEYS, 1,", "'none', unpack(KEYS, records + 1,"),
                arguments("'EXISTS', record, KEYS[i]", "'EXISTS', record"),
                arguments("known <= known_max", "known <= known_max + 1"),
                arguments("lease + margin_ms)", "lease + 0)"),
                arguments(" and micros >= wanted", ""),
                arguments("'%s%06d'", "'%s%d'"),
                arguments("call('SET', token, previous)", ""),
                arguments("#owner + 1) == owner .. '|'", "#owner) == owner"),
                arguments("ARGV[2 * i + 2] == '0' and", "true and"));
    }

    private static List<String> differences(String batchScript) throws IOException {
        String script = function("acquire", LuaScript.ACQUIRE.text())
                + function("release", LuaScript.RELEASE.text())
                + function("batch", batchScript)
                + comparison();
        List<String> differences = new ArrayList<>();
        for (List<Case> batch : batches()) {
            List<String> command = new ArrayList<>(List.of("EVAL", script, "0"));
            batch.stream()
                    .sorted(Comparator.comparing(one -> RELEASES.contains(one.call())))
                    .forEach(one -> Collections.addAll(command, one.state(), one.call()));
            redis.command(command.toArray(String[]::new))
                    .lines()
                    .filter(line -> !line.isEmpty())
                    .forEach(differences::add);
        }
        return differences;
    }

    /** The script has a shortcut for batches without any obstacle, so each kind of obstacle also appears without the other. */
    private static List<List<Case>> batches() {
        List<String> withoutQueue = concat(WITHOUT_RECORD, WITH_RECORD);
        List<Case> clear = concat(cases(WITHOUT_RECORD, ACQUIRES), cases(withoutQueue, RELEASES));
        List<Case> taken = cases(WITH_RECORD, ACQUIRES);
        List<Case> queued =
                concat(cases(withQueues(WITHOUT_RECORD), ACQUIRES), cases(withQueues(withoutQueue), RELEASES));
        List<Case> all = concat(concat(clear, taken), concat(queued, cases(withQueues(WITH_RECORD), ACQUIRES)));
        List<List<Case>> batches = new ArrayList<>();
        for (List<Case> cases : List.of(clear, taken, queued, all)) {
            List<Case> shuffled = new ArrayList<>(cases);
            Collections.shuffle(shuffled, new Random(1));
            for (int from = 0; from < shuffled.size(); from += 64) {
                batches.add(shuffled.subList(from, Math.min(from + 64, shuffled.size())));
            }
        }
        return batches;
    }

    private static List<String> withQueues(List<String> states) {
        return states.stream()
                .flatMap(state -> QUEUES.stream().map(queue -> state + " " + queue))
                .toList();
    }

    private static List<Case> cases(List<String> states, List<String> calls) {
        return states.stream()
                .flatMap(state -> calls.stream().map(call -> new Case(state, call)))
                .toList();
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static String function(String name, String body) {
        return "local function " + name + "(redis, KEYS, ARGV)\n" + body + "\nend\n";
    }

    private static String comparison() throws IOException {
        try (InputStream in = Objects.requireNonNull(BatchScriptIT.class.getResourceAsStream("compare_batch.lua"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
