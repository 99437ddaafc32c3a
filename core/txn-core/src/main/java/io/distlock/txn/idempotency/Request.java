package io.distlock.txn.idempotency;

import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.tcc.codec.ArgumentRecord;
import io.distlock.txn.tcc.codec.Digest;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call of an idempotent method. It holds only digests, so that neither keys nor arguments are stored.
 *
 * @param name of the operation
 * @param id identifies the service, operation and key
 * @param fingerprint identifies the principal and arguments
 * @param stableFingerprint does so too, and stays the same when a class gains a field that has its default value
 */
public record Request(String name, String id, String fingerprint, String stableFingerprint) {

    /** A trailing field of the stored result, which earlier releases ignore. It is left out if both fingerprints are the same. */
    private static final String STABLE_FIELD = "request";

    private static final int KEY_LENGTH_MAX = 255;

    /**
     * Describes a call.
     *
     * @param service keeps services apart that share a database and consume the same message
     * @throws InvalidIdempotencyKeyException if a part of the key is missing or too long
     * @throws IllegalArgumentException if a value cannot be written as JSON
     */
    public static Request of(
            String service,
            String name,
            @Nullable Object key,
            @Nullable String principal,
            List<? extends @Nullable Object> arguments) {
        String id = idOf(service, name, key);
        List<@Nullable Object> data = Arrays.asList(principal, arguments);
        String fingerprint = Digest.of(subjectOf(name), data);
        return new Request(name, id, fingerprint, withoutDefaults(name, data).orElse(fingerprint));
    }

    /** Returns the {@link #id} alone, with the exceptions of {@link #of}. */
    public static String idOf(String service, String name, @Nullable Object key) {
        requireValid(name, key);
        return Digest.of(subjectOf(name), Arrays.asList(service.toLowerCase(Locale.ROOT), name, key));
    }

    /** Whether a valid key has a field that a deployment may have added with a default value, which made it another key. */
    public static boolean hasDefaultField(String name, Object key) {
        return !(key instanceof CharSequence)
                && withoutDefaults(name, key)
                        .filter(stable -> !stable.equals(Digest.of(subjectOf(name), key)))
                        .isPresent();
    }

    /** Returns the text to store for a result. */
    String recordOf(String result) {
        return stableFingerprint.equals(fingerprint)
                ? result
                : ArgumentRecord.append(result, STABLE_FIELD, stableFingerprint).orElse(result);
    }

    /** Whether this call repeats the one that has stored a fingerprint and, unless it failed, a result. */
    boolean repeats(String storedFingerprint, @Nullable String storedResult) {
        Optional<String> stable = Optional.ofNullable(storedResult)
                .filter(text -> text.contains(STABLE_FIELD))
                .flatMap(text -> ArgumentRecord.field(text, STABLE_FIELD));
        return stable.map(stableFingerprint::equals)
                .orElseGet(() -> storedFingerprint.equals(fingerprint) || storedFingerprint.equals(stableFingerprint));
    }

    /** Throws {@link InvalidIdempotencyKeyException} if a key, or a part of one, is missing or too long. */
    public static void requireValid(String name, @Nullable Object key) {
        if (key instanceof Optional<?> optional) {
            requireValid(name, optional.orElse(null));
        } else if (key instanceof Collection<?> parts && !parts.isEmpty()) {
            parts.forEach(part -> requireValid(name, part));
        } else if (isMissing(key)) {
            throw new InvalidIdempotencyKeyException(
                    "The idempotency key of '%s', or a part of it, is null or blank".formatted(name));
        } else if (key instanceof CharSequence text && text.length() > KEY_LENGTH_MAX) {
            throw new InvalidIdempotencyKeyException(
                    "The idempotency key of '%s' has %d characters, and the limit is %d"
                            .formatted(name, text.length(), KEY_LENGTH_MAX));
        }
    }

    /** Empty if a custom serializer cannot write the name of a subtype. */
    private static Optional<String> withoutDefaults(String name, Object value) {
        try {
            return Optional.of(Digest.withoutDefaults(subjectOf(name), value));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String subjectOf(String name) {
        return "The key or arguments of '%s'".formatted(name);
    }

    private static boolean isMissing(@Nullable Object key) {
        return key == null
                || (key instanceof Collection<?> parts && parts.isEmpty())
                || (key instanceof byte[] bytes && bytes.length == 0)
                || (key instanceof CharSequence text && text.toString().isBlank());
    }
}
