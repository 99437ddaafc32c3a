package io.distlock.lock.redis;

import io.lettuce.core.ScriptOutputType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.stream.Collectors;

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

    private static final String INCLUDE = "--include ";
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
    static final LuaScript FENCE = load("fence");

    static final LuaScript VERSION_READ = load("version_read");
    static final LuaScript VERSION_MARK = load("version_mark");
    static final LuaScript VERSION_PUBLISH = load("version_publish");

    /** Returns this script with another duration of offers. It is a constant of the text, so that calls need no argument for it. */
    LuaScript withOffer(Duration other) {
        if (other.equals(offer)) {
            return this;
        }
        String changed = text.replace(OFFER_DEFINITION + offer.toMillis(), OFFER_DEFINITION + other.toMillis());
        return new LuaScript(name, other, changed, sha1(changed));
    }

    /** Reads a file, with others in the place of the lines that include them. Each part can use what is local to those before it. */
    private static LuaScript load(String name) {
        String text = resource(name)
                .lines()
                .map(line -> line.startsWith(INCLUDE) ? resource(line.substring(INCLUDE.length())) : line + "\n")
                .collect(Collectors.joining());
        return new LuaScript(name, OFFER, text, sha1(text));
    }

    private static String resource(String name) {
        String file = name + ".lua";
        try (InputStream in = LuaScript.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException("Script %s is missing in the jar".formatted(file));
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Script %s cannot be read".formatted(file), e);
        }
    }

    private static String sha1(String text) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            return HexFormat.of().formatHex(digest.digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-1 is part of every Java platform", e);
        }
    }

    /**
     * A script with its arguments. The arrays belong to the call.
     *
     * @param keys share a hash slot
     * @param reader turns what Redis answers into a result
     */
    record ScriptCall<R>(
            LuaScript script, ScriptOutputType type, String[] keys, String[] args, Function<Object, R> reader) {

        /** The key that says where to send it. */
        String routingKey() {
            return keys[0];
        }
    }
}
