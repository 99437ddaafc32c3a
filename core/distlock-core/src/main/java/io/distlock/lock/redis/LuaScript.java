package io.distlock.lock.redis;

import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.codec.Base16;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;

/**
 * A script and its digest, by which the server knows it. Immutable.
 *
 * @param name the file that the text was loaded from
 * @param offer the value of {@code OFFER_MS} in the text
 * @param sha lower-case hexadecimal SHA-1 of the text
 */
record LuaScript(String name, Duration offer, String text, String sha) {

    /** The default duration of an offer, as {@code prelude.lua} defines it. Only tests use another one. */
    static final Duration OFFER = Duration.ofSeconds(1);

    private static final String OFFER_DEFINITION = "local OFFER_MS = ";

    static final LuaScript ACQUIRE = load("acquire");
    static final LuaScript ACQUIRE_TOGETHER = load("acquire_together");
    static final LuaScript RELEASE = load("release");
    static final LuaScript RELEASE_TOGETHER = load("release_together");
    static final LuaScript BATCH = load("batch");
    static final LuaScript PROBE = load("probe");
    static final LuaScript RENEW = load("renew");
    static final LuaScript INSPECT = load("inspect");
    static final LuaScript FORCE_RELEASE = load("force_release");
    static final LuaScript TRY_HINT = load("try_hint");

    static final LuaScript VERSION_READ = load("version_read");
    static final LuaScript VERSION_MARK = load("version_mark");
    static final LuaScript VERSION_PUBLISH = load("version_publish");

    /** Returns this script with another duration of offers. It is a constant of the text, so that calls need no argument for it. */
    LuaScript withOffer(Duration other) {
        if (other.equals(offer)) {
            return this;
        }
        String changed = text.replace(OFFER_DEFINITION + offer.toMillis(), OFFER_DEFINITION + other.toMillis());
        return of(name, other, changed);
    }

    private static LuaScript load(String name) {
        return of(name, OFFER, LuaSource.of(name));
    }

    private static LuaScript of(String name, Duration offer, String text) {
        return new LuaScript(name, offer, text, Base16.digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * A script with its arguments. The arrays belong to the call.
     *
     * @param keys share a hash slot
     * @param reader turns what Redis answers into a result
     */
    record ScriptCall<R>(
            LuaScript script, ScriptOutputType type, String[] keys, String[] args, Function<Object, R> reader) {

        /** The same call, whose reply is converted further. */
        <T> ScriptCall<T> map(Function<R, T> conversion) {
            return new ScriptCall<>(script, type, keys, args, reader.andThen(conversion));
        }

        /** The key that says where to send it. */
        String routingKey() {
            return keys[0];
        }
    }
}
