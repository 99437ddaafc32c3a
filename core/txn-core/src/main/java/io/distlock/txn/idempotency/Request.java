package io.distlock.txn.idempotency;

import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.tcc.codec.ArgumentRecord;
import io.distlock.txn.tcc.codec.Digest;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A call of an idempotent method. Only digests are stored, neither keys nor arguments. Create it right before the claim, which may read
 * the arguments again.
 *
 * <p>A fingerprint stays the same when a class gains a field that has its default value, and ignores the caches of Avro and Protocol
 * Buffers values. Stored rows can also have digests that count either, and this class recognizes them.
 */
public final class Request {

    /** An optional trailing field of a stored result, with the {@link Digest#withoutDefaults} of the call. */
    private static final String STABLE_FIELD = "request";

    /** Another one, with the {@link #fingerprint} of a row whose column has another digest. */
    private static final String CONTENT_FIELD = "requestContent";

    private static final int KEY_LENGTH_MAX = 255;

    private final String name;
    private final String id;
    private final Optional<String> formerId;
    private final List<@Nullable Object> data;
    private final String fingerprint;

    private Request(String name, String id, Optional<String> formerId, List<@Nullable Object> data) {
        this.name = name;
        this.id = id;
        this.formerId = formerId;
        this.data = data;
        this.fingerprint = attempt(Digest::ofContentWithoutDefaults, name, data)
                .orElseGet(() -> Digest.ofContent(subjectOf(name), data));
    }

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
        Optional<String> formerId = key instanceof String
                ? Optional.empty()
                : attempt(Digest::of, name, scoped(service, name, key)).filter(other -> !other.equals(id));
        return new Request(name, id, formerId, Arrays.asList(principal, arguments));
    }

    /** Identifies the service, operation and key, with the exceptions of {@link #of}. */
    public static String idOf(String service, String name, @Nullable Object key) {
        requireValid(name, key);
        return Digest.ofContent(subjectOf(name), scoped(service, name, key));
    }

    /** Whether a valid key has a field that a deployment may have added with a default value, which made it another key. */
    public static boolean hasDefaultField(String name, Object key) {
        return !(key instanceof CharSequence)
                && attempt(Digest::ofContentWithoutDefaults, name, key)
                        .filter(stable -> !stable.equals(Digest.ofContent(subjectOf(name), key)))
                        .isPresent();
    }

    /** The name of the operation. */
    public String name() {
        return name;
    }

    String id() {
        return id;
    }

    /** Another ID under which the request may be stored, which counts the caches of a generated key. */
    Optional<String> formerId() {
        return formerId;
    }

    /** Identifies the principal and arguments. */
    String fingerprint() {
        return fingerprint;
    }

    /** Whether this call repeats the one that has stored a fingerprint and, unless it failed, a result. */
    boolean repeats(String storedFingerprint, @Nullable String storedResult) {
        Optional<String> stable = fieldOf(storedResult, STABLE_FIELD);
        String stored = stable.orElse(storedFingerprint);
        return fieldOf(storedResult, CONTENT_FIELD).orElse(stored).equals(fingerprint)
                || hasDigest(Digest::withoutDefaults, stored)
                || (stable.isEmpty() && hasDigest(Digest::of, stored));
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

    private boolean hasDigest(BiFunction<String, Object, String> digest, String stored) {
        return attempt(digest, name, data).filter(stored::equals).isPresent();
    }

    private static Optional<String> fieldOf(@Nullable String result, String field) {
        return result != null && result.contains(field) ? ArgumentRecord.field(result, field) : Optional.empty();
    }

    private static List<@Nullable Object> scoped(String service, String name, @Nullable Object key) {
        return Arrays.asList(service.toLowerCase(Locale.ROOT), name, key);
    }

    /** Empty if a custom serializer cannot write the name of a subtype, or the fields of a generated class have cycles. */
    private static Optional<String> attempt(BiFunction<String, Object, String> digest, String name, Object value) {
        try {
            return Optional.of(digest.apply(subjectOf(name), value));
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
