package io.distlock.txn.idempotency;

import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.tcc.codec.ArgumentRecord;
import io.distlock.txn.tcc.codec.Digest;
import java.util.ArrayList;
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
 * <p>The ID and the fingerprint stay the same when a class gains a field that has its default value, and ignore the caches of Avro and
 * Protocol Buffers values. Stored rows can also have digests that count either, and this class recognizes them. Immutable.
 */
public final class Request {

    /** An optional trailing field of a stored result, with the {@link Digest#withoutDefaults} of the call. */
    private static final String STABLE_FIELD = "request";

    /** Another one, with the {@link #fingerprint} of a row whose column has another digest. */
    private static final String CONTENT_FIELD = "requestContent";

    /** The last one, with the digest of the {@linkplain #by users}. It is empty for a call without one, and absent from older rows. */
    private static final String USER_FIELD = "user";

    /** The value of that field for a call that may have had a user. */
    private static final String UNKNOWN_USER = "?";

    private static final int KEY_LENGTH_MAX = 255;

    /**
     * An authenticated user.
     *
     * @param issuer of the user's token; null without one
     */
    public record User(String name, @Nullable String issuer) {}

    /**
     * @param stored the IDs of the request's rows: its {@linkplain #idOf own}, and one that counts default values if that differs
     * @param former another ID under which the request may be stored, which counts the caches of a generated key
     */
    private record Ids(List<String> stored, Optional<String> former) {}

    /** The principal and arguments, with their digest. */
    private record Content(List<@Nullable Object> data, String fingerprint) {}

    private final String name;
    private final Ids ids;
    private final Content content;
    private final String users;

    private Request(String name, Ids ids, Content content, String users) {
        this.name = name;
        this.ids = ids;
        this.content = content;
        this.users = users;
    }

    /**
     * Describes a call.
     *
     * @param service keeps services apart that share a database and consume the same message
     * @param principal the name that counts in the fingerprint, which all releases compare
     * @throws InvalidIdempotencyKeyException if a part of the key is missing or too long
     * @throws IllegalArgumentException if a value cannot be written as JSON
     */
    public static Request of(
            String service,
            String name,
            @Nullable Object key,
            @Nullable String principal,
            List<? extends @Nullable Object> arguments) {
        Ids ids = idsOf(service, name, key);
        List<@Nullable Object> data = Arrays.asList(principal, arguments);
        return new Request(name, ids, new Content(data, stableDigest(name, data)), "");
    }

    /** Identifies the service, operation and key, with the exceptions of {@link #of}. */
    public static String idOf(String service, String name, @Nullable Object key) {
        requireValid(name, key);
        return stableDigest(name, scoped(service, name, key));
    }

    /** Returns this call with its users. Only a call with the same users gets its result. */
    public Request by(List<User> users) {
        List<List<@Nullable String>> names = new ArrayList<>();
        users.forEach(user -> names.add(Arrays.asList(user.name(), user.issuer())));
        return new Request(name, ids, content, names.isEmpty() ? "" : Digest.of(subjectOf(name), names));
    }

    /** Returns this call as one whose user could not be determined. It is compared like a call without a user. */
    public Request byUnknownUser() {
        return new Request(name, ids, content, UNKNOWN_USER);
    }

    /** Whether {@linkplain #byUnknownUser such a call} has stored a result, which may therefore be that of any user. */
    public static boolean isOfUnknownUser(String storedResult) {
        return storedResult.endsWith(",\"" + USER_FIELD + "\":\"" + UNKNOWN_USER + "\"}");
    }

    /** The name of the operation. */
    public String name() {
        return name;
    }

    /** The IDs of the request's rows, in the order of their claims. */
    List<String> ids() {
        return ids.stored();
    }

    /** An ID under which only older releases have stored the request. */
    Optional<String> formerId() {
        return ids.former();
    }

    /** Identifies the principal and arguments. */
    String fingerprint() {
        return content.fingerprint();
    }

    /** Returns the text to store for a result, which is a JSON object. The column has room beyond the limit of results. */
    String recordOf(String result) {
        return result.substring(0, result.length() - 1) + ",\"" + USER_FIELD + "\":\"" + users + "\"}";
    }

    /** Whether this call repeats the one that has stored a fingerprint and, unless it failed, a result. */
    boolean repeats(String storedFingerprint, @Nullable String storedResult) {
        String storedUsers = fieldOf(storedResult, USER_FIELD).orElse(users);
        if (!storedUsers.replace(UNKNOWN_USER, "").equals(users.replace(UNKNOWN_USER, ""))) {
            return false;
        }
        Optional<String> stable = fieldOf(storedResult, STABLE_FIELD);
        String stored = stable.orElse(storedFingerprint);
        return fieldOf(storedResult, CONTENT_FIELD).orElse(stored).equals(fingerprint())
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
        return attempt(digest, name, content.data()).filter(stored::equals).isPresent();
    }

    /** Instances of the last release know only the ID that counts default values, so such a key has a row under both. */
    private static Ids idsOf(String service, String name, @Nullable Object key) {
        String id = idOf(service, name, key);
        if (key instanceof String) {
            return new Ids(List.of(id), Optional.empty());
        }
        List<@Nullable Object> scoped = scoped(service, name, key);
        List<String> stored = attempt(Digest::ofContent, name, scoped)
                .filter(withDefaults -> !withDefaults.equals(id))
                .map(withDefaults -> List.of(id, withDefaults))
                .orElse(List.of(id));
        return new Ids(stored, attempt(Digest::of, name, scoped).filter(other -> !stored.contains(other)));
    }

    private static String stableDigest(String name, Object value) {
        return attempt(Digest::ofContentWithoutDefaults, name, value)
                .orElseGet(() -> Digest.ofContent(subjectOf(name), value));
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
