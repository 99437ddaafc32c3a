package io.distlock.txn.idempotency;

import io.distlock.txn.InvalidIdempotencyKeyException;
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
 */
public record Request(String name, String id, String fingerprint) {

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
        requireValid(name, key);
        String subject = "The key or arguments of '%s'".formatted(name);
        return new Request(
                name,
                Digest.of(subject, Arrays.asList(service.toLowerCase(Locale.ROOT), name, key)),
                Digest.of(subject, Arrays.asList(principal, arguments)));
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

    private static boolean isMissing(@Nullable Object key) {
        return key == null
                || (key instanceof Collection<?> parts && parts.isEmpty())
                || (key instanceof byte[] bytes && bytes.length == 0)
                || (key instanceof CharSequence text && text.toString().isBlank());
    }
}
