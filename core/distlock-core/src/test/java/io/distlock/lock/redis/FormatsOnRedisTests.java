package io.distlock.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.rules.Hint;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.simulation.Seeds;
import io.distlock.simulation.Simulation;
import io.distlock.simulation.check.FormatChecker;
import io.distlock.simulation.check.RandomText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** What stands on Redis and comes from it: read back as it was written, and refused if it is broken. */
class FormatsOnRedisTests {

    private static final String WORD = "AZaz09_-";
    private static final LockKey KEY = LockKey.of("stock", "x");
    private static final Renewal RENEWAL = new Renewal(KEY, new Owner("p", "g"), Duration.ofSeconds(1));
    private static final KeySpace KEYS = new KeySpace("distlock");
    private static final LockScripts SCRIPTS = new LockScripts(KEYS, Duration.ofSeconds(1), LuaScript.OFFER);

    @Test
    void recordIsReadBackOrRefused() {
        FormatChecker<RecordValue> checker = FormatChecker.ofOptional(FormatsOnRedisTests::text, RecordValue::parse)
                .withManyForms();

        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), "|.");
            long first = number(simulation.random());
            boolean shared = simulation.random().nextBoolean();

            checker.check(
                    random,
                    new RecordValue(
                            shared,
                            first,
                            shared ? first : number(simulation.random()),
                            number(simulation.random()),
                            random.upTo(256)));
        });
    }

    @Test
    void hintIsReadBackOrIgnored() {
        FormatChecker<HintMessage> checker = FormatChecker.ofOptional(
                hint -> hint.kind().name().toLowerCase(java.util.Locale.ROOT) + "|"
                        + hint.key().id() + "|" + hint.owner().value(),
                HintMessage::parse);

        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), "|.:");
            Hint[] kinds = Hint.values();

            checker.check(
                    random,
                    new HintMessage(
                            kinds[simulation.random().nextInt(kinds.length)],
                            key(random),
                            new Owner(random.of(WORD, 1, 30), random.of(WORD, 1, 30))));
        });
    }

    @Test
    void nameOfRecordIsReadBackOrIgnored() {
        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), ":{}");
            KeySpace keySpace = new KeySpace(random.upTo(20));

            FormatChecker.ofOptional(keySpace::record, keySpace::parseRecord).check(random, key(random));
        });
    }

    @Test
    void cursorIsReadBackOrRefused() {
        FormatChecker<ListCursor> checker =
                new FormatChecker<>(ListCursor::toString, ListCursor::parse, IllegalArgumentException.class);

        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), "@");

            checker.check(random, new ListCursor(random.of("0123456789", 1, 20), random.of("az09", 1, 64)));
        });
    }

    @Test
    void answerOfAnotherKindIsAFailureOfTheStore() {
        Owner owner = new Owner("p", "g");
        AcquireCommand command = new AcquireCommand(KEY, owner, Duration.ofSeconds(1), 1, false, "holder");
        GiveUp giveUp = new GiveUp(KEY, owner, Duration.ZERO);
        List<ScriptCall<?>> scripts = List.of(
                SCRIPTS.acquire(command),
                SCRIPTS.acquireTogether(List.of(command, command)),
                SCRIPTS.releaseTogether(List.of(giveUp, giveUp)),
                SCRIPTS.renew(List.of(RENEWAL, RENEWAL)),
                SCRIPTS.inspect(KEY),
                new VersionScripts(KEYS, Duration.ofSeconds(1)).read(KEY, Duration.ofSeconds(1)));

        Seeds.first(500).run(simulation -> {
            List<Object> reply = reply(simulation, 2);

            scripts.forEach(script -> readOrRefused(() -> script.reader().apply(reply)));
        });
    }

    @Test
    void renewalThatIsNoneOfTheKnownAnswersIsNotTakenForLost() {
        assertThatThrownBy(() -> SCRIPTS.renew(List.of(RENEWAL)).reader().apply(List.of(1L << 32)))
                .isInstanceOf(LockStoreException.class);
        assertThat(SCRIPTS.renew(List.of(RENEWAL, RENEWAL, RENEWAL)).reader().apply(List.of(0L, 1L, 2L)))
                .doesNotHaveDuplicates();
    }

    private static void readOrRefused(Runnable read) {
        try {
            read.run();
        } catch (LockStoreException refused) {
            assertThat(refused).hasMessageNotContaining("\n");
        }
    }

    private static List<Object> reply(Simulation simulation, int depth) {
        RandomGenerator random = simulation.random();
        List<Object> reply = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            reply.add(
                    switch (random.nextInt(depth > 0 ? 4 : 3)) {
                        case 0 -> new RandomText(random, "|").upTo(20);
                        case 1 -> (long) random.nextInt(4);
                        case 2 -> random.nextLong();
                        default -> reply(simulation, depth - 1);
                    });
        }
        return reply;
    }

    private static String text(RecordValue value) {
        String times = value.lastToken() + "|" + value.sinceMillis() + "|" + value.holder();
        return value.shared() ? "shared|" + times : "p-1.g_1|" + value.firstToken() + "|" + times;
    }

    private static long number(RandomGenerator random) {
        return random.nextBoolean() ? random.nextLong(10) : 9_999_999_999_999_999L - random.nextLong(10);
    }

    private static LockKey key(RandomText random) {
        return LockKey.of(random.of("az09-", 1, 64), "." + random.upTo(50));
    }
}
