package io.distlock.lock.redis;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.lettuce.core.ScriptOutputType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * The arguments and answers of the scripts of locks, as the first lines of each script in {@code src/main/resources} describe them.
 * Immutable.
 */
final class LockScripts {

    private static final int HOLDER_LENGTH_MAX = 200;
    private static final int KEYS_OF_LOCK = 5;

    private final KeySpace keySpace;
    private final String marginMillis;
    private final Duration offer;

    LockScripts(KeySpace keySpace, Duration tokenMargin, Duration offer) {
        this.keySpace = keySpace;
        this.marginMillis = Long.toString(tokenMargin.toMillis());
        this.offer = offer;
    }

    ScriptCall<AcquireResult> acquire(AcquireCommand command) {
        return one(
                LuaScript.ACQUIRE,
                ScriptOutputType.MULTI,
                reply -> acquired((List<?>) reply, command),
                command.key(),
                arguments(command));
    }

    /** A retry renews the grant, because {@link #acquire} would issue new tokens. */
    RepeatableGrant<AcquireResult> repeatable(AcquireCommand command) {
        return new RepeatableGrant<>(
                new RepeatableGrant.Claim(command.key(), command.owner()),
                List.<Object>of(command.lease(), command.tokens(), command.shared()),
                first -> renew(List.of(new Renewal(command.key(), command.owner(), command.lease())))
                        .map(results -> stillGranted(first, results.get(0))));
    }

    /** One script for locks whose keys share a group. It answers fewer results than commands if one of the locks is busy. */
    ScriptCall<List<AcquireResult>> acquireTogether(List<AcquireCommand> commands) {
        return together(
                LuaScript.ACQUIRE_TOGETHER,
                reply -> acquiredTogether((List<?>) reply, commands),
                commands.stream().map(AcquireCommand::key).toList(),
                commands.stream().map(this::arguments).toList());
    }

    ScriptCall<ReleaseOutcome> release(LockKey key, Owner owner, Duration keepFor) {
        return one(
                LuaScript.RELEASE,
                ScriptOutputType.INTEGER,
                reply -> released((Long) reply),
                key,
                arguments(new GiveUp(key, owner, keepFor)));
    }

    /** One script for locks whose keys share a group. */
    ScriptCall<List<ReleaseOutcome>> releaseTogether(List<GiveUp> giveUps) {
        return together(
                LuaScript.RELEASE_TOGETHER,
                reply -> ofEach((List<?>) reply, giveUps.size(), LockScripts::released),
                giveUps.stream().map(GiveUp::key).toList(),
                giveUps.stream().map(LockScripts::arguments).toList());
    }

    /** One script for grants whose keys share a group. */
    ScriptCall<List<RenewalResult>> renew(List<Renewal> renewals) {
        String[] keys = new String[KEYS_OF_LOCK * renewals.size()];
        String[] args = new String[1 + 2 * renewals.size()];
        args[0] = marginMillis;
        for (int i = 0; i < renewals.size(); i++) {
            Renewal renewal = renewals.get(i);
            System.arraycopy(keySpace.keys(renewal.key()), 0, keys, KEYS_OF_LOCK * i, KEYS_OF_LOCK);
            args[2 * i + 1] = text(renewal.owner());
            args[2 * i + 2] = millis(renewal.lease());
        }
        return new ScriptCall<>(
                LuaScript.RENEW,
                ScriptOutputType.MULTI,
                keys,
                args,
                reply -> ofEach((List<?>) reply, renewals.size(), LockScripts::renewed));
    }

    /** The answer is empty for an offer too: for an operator a lock on its way to the next holder is free. */
    ScriptCall<Optional<LockRecord>> inspect(LockKey key) {
        return one(LuaScript.INSPECT, ScriptOutputType.MULTI, reply -> inspected(key, (List<?>) reply), key);
    }

    ScriptCall<ReleaseOutcome> forceRelease(LockKey key, long expectedToken) {
        return one(
                LuaScript.FORCE_RELEASE,
                ScriptOutputType.INTEGER,
                reply -> released((Long) reply),
                key,
                Long.toString(expectedToken));
    }

    /** Publishes as the script of any lock does it, on a channel that no process has. It answers why that was refused, or nothing. */
    ScriptCall<String> tryHint() {
        String[] keys = {keySpace.record(LockKey.of("check"))};
        String[] args = {keySpace.channel("check")};
        return new ScriptCall<>(LuaScript.TRY_HINT, ScriptOutputType.VALUE, keys, args, String.class::cast);
    }

    // ---- arguments

    private <R> ScriptCall<R> one(
            LuaScript script, ScriptOutputType type, Function<Object, R> reader, LockKey key, String... own) {
        String[] args = new String[1 + own.length];
        args[0] = marginMillis;
        System.arraycopy(own, 0, args, 1, own.length);
        return new ScriptCall<>(script.withOffer(offer), type, keySpace.keys(key), args, reader);
    }

    private <R> ScriptCall<R> together(
            LuaScript script, Function<Object, R> reader, List<LockKey> locks, List<String[]> own) {
        List<String> keys = new ArrayList<>();
        List<String> args = new ArrayList<>(List.of(marginMillis));
        for (int i = 0; i < locks.size(); i++) {
            keys.addAll(List.of(keySpace.keys(locks.get(i))));
            args.addAll(List.of(own.get(i)));
        }
        return new ScriptCall<>(
                script.withOffer(offer),
                ScriptOutputType.MULTI,
                keys.toArray(String[]::new),
                args.toArray(String[]::new),
                reader);
    }

    private String[] arguments(AcquireCommand command) {
        if (command.tokens() < 1) {
            throw new IllegalArgumentException("tokens is %d, must be at least 1".formatted(command.tokens()));
        }
        if (command.holder().length() > HOLDER_LENGTH_MAX) {
            throw new IllegalArgumentException("holder has %d characters, at most %d are allowed"
                    .formatted(command.holder().length(), HOLDER_LENGTH_MAX));
        }
        return new String[] {
            text(command.owner()),
            millis(command.lease()),
            Integer.toString(command.tokens()),
            command.queue() ? "1" : "0",
            command.shared() ? "1" : "0",
            command.holder()
        };
    }

    private static String[] arguments(GiveUp giveUp) {
        long keepMillis = Math.max(0, giveUp.keepFor().toMillis());
        return new String[] {text(giveUp.owner()), Long.toString(keepMillis)};
    }

    static String text(Owner owner) {
        requireWord(owner.process());
        requireWord(owner.grant());
        return owner.value();
    }

    /** The scripts would not recognize a record whose owner has other characters. */
    private static void requireWord(String part) {
        boolean valid = !part.isEmpty();
        for (int i = 0; i < part.length(); i++) {
            char c = part.charAt(i);
            valid &= c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-';
        }
        if (!valid) {
            throw new IllegalArgumentException("Process and grant of an owner must match [A-Za-z0-9_-]+");
        }
    }

    static String millis(Duration lease) {
        long millis = lease.toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("lease is %s, must be at least 1 ms".formatted(lease));
        }
        return Long.toString(millis);
    }

    // ---- answers

    /** A free lock is answered by its last token alone. */
    private static AcquireResult acquired(List<?> reply, AcquireCommand command) {
        if (reply.size() == 1) {
            long last = number(reply, 0);
            return new AcquireResult.Granted(last - command.tokens() + 1, last, false, command.lease());
        }
        if (number(reply, 0) == 1) {
            return new AcquireResult.Granted(
                    number(reply, 1), number(reply, 2), number(reply, 3) != 0, command.lease());
        }
        return new AcquireResult.Busy(Duration.ofMillis(Math.max(1, number(reply, 1))));
    }

    private static Optional<AcquireResult> stillGranted(AcquireResult first, RenewalResult renewal) {
        if (renewal.isLost() || !(first instanceof AcquireResult.Granted granted)) {
            return Optional.empty();
        }
        return Optional.of(new AcquireResult.Granted(
                granted.firstToken(),
                granted.lastToken(),
                renewal == RenewalResult.RENEWED_CONTENDED,
                granted.lease()));
    }

    private static List<AcquireResult> acquiredTogether(List<?> reply, List<AcquireCommand> commands) {
        if (reply.isEmpty() || reply.size() > commands.size()) {
            throw unexpected(reply);
        }
        return IntStream.range(0, reply.size())
                .mapToObj(i -> {
                    if (reply.get(i) instanceof List<?> answer) {
                        return acquired(answer, commands.get(i));
                    }
                    throw unexpected(reply);
                })
                .toList();
    }

    private static ReleaseOutcome released(long answer) {
        return answer == 1 ? ReleaseOutcome.RELEASED : ReleaseOutcome.NOT_HELD;
    }

    private static RenewalResult renewed(long answer) {
        if (answer < -1 || answer > 2) {
            throw unexpected(List.of(answer));
        }
        return switch ((int) answer) {
            case -1 -> RenewalResult.TAKEN;
            case 0 -> RenewalResult.LOST;
            case 1 -> RenewalResult.RENEWED;
            default -> RenewalResult.RENEWED_CONTENDED;
        };
    }

    private static <R> List<R> ofEach(List<?> reply, int expected, LongFunction<R> reader) {
        if (reply.size() != expected) {
            throw unexpected(reply);
        }
        return IntStream.range(0, expected)
                .mapToObj(i -> reader.apply(number(reply, i)))
                .toList();
    }

    private static Optional<LockRecord> inspected(LockKey key, List<?> reply) {
        if (reply.isEmpty()) {
            return Optional.empty();
        }
        if (!(reply.get(0) instanceof String text)) {
            throw unexpected(reply);
        }
        RecordValue value = RecordValue.parse(text)
                .orElseThrow(() -> new LockStoreException(
                        "DISTLOCK the value of lock %s is not a lock record; another program writes under the key prefix"
                                .formatted(key)));
        return value.isOffer()
                ? Optional.empty()
                : Optional.of(value.toLockRecord(key, number(reply, 1), number(reply, 2), number(reply, 3)));
    }

    static long number(List<?> reply, int index) {
        if (index < reply.size() && reply.get(index) instanceof Long number) {
            return number;
        }
        throw unexpected(reply);
    }

    private static LockStoreException unexpected(List<?> reply) {
        return new LockStoreException(
                "A Redis lock script returned %d values of an unexpected type".formatted(reply.size()));
    }
}
