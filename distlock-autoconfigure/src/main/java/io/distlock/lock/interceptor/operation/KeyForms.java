package io.distlock.lock.interceptor.operation;

import io.distlock.lock.LockKey;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Observes the keys of one annotation, which unwraps values where {@link LockKey#of} uses their {@code toString()}. Thread-safe. */
final class KeyForms {

    private static final int SAMPLES_MAX = 100;

    private static final boolean TRANSACTIONS_PRESENT = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            KeyForms.class.getClassLoader());

    /** The encoded default text of a record, a Kotlin data or value class, an {@code Optional} or a list. */
    private static final Pattern OBJECT_TEXT =
            Pattern.compile("(?:^|:)(?:[A-Z]\\w*+%(?:5B|28)\\w++%3D|Optional%5B|%5B(?=[^:]*%2C%20))[^:]*+(?<=%5D|%29)");

    /** The keys that code would get for the first values, where they differ. This covers a custom {@code toString()}. */
    private final Set<LockKey> aliases = ConcurrentHashMap.newKeySet();

    private final AtomicInteger samples = new AtomicInteger();
    private final boolean declaresPlainKey;
    private volatile boolean givesObjectText;

    KeyForms(Class<?> declared, String expression) {
        this.declaresPlainKey = declared.isRecord()
                || (BeanUtils.isSimpleValueType(declared)
                        && expression.matches(declared == String.class ? "#\\w+\\.[\\w.]+" : "#[\\w.]+"))
                || declared == Optional.class
                || !KotlinKeys.accessors(declared).isEmpty();
    }

    static boolean isObjectText(LockKey key) {
        String text = key.encodedKey();
        return (text.contains("%5B") || text.contains("%28"))
                && OBJECT_TEXT.matcher(text).find();
    }

    /** Returns the key, which the annotation has made of the value. */
    LockKey observe(LockKey key, @Nullable Object value) {
        if (!givesObjectText && isObjectText(key)) {
            givesObjectText = true;
        }
        if (value != null && samples.get() < SAMPLES_MAX) {
            sample(key, value);
        }
        if (isAlias(key)) {
            aliases.remove(key); // it is also the proper key of another value
        }
        return key;
    }

    /** Calls no {@code toString()} inside a transaction, because the application's code could mark it for rollback. */
    private void sample(LockKey key, Object value) {
        if (TRANSACTIONS_PRESENT && TransactionSynchronizationManager.isActualTransactionActive()) {
            samples.compareAndSet(0, 1); // the form of the keys is known
            return;
        }
        samples.incrementAndGet();
        try {
            LockKey inCode = LockKey.of(
                    key.name(), value instanceof Collection<?> parts ? parts.toArray() : new Object[] {value});
            if (!inCode.equals(key)) {
                aliases.add(inCode);
            }
        } catch (RuntimeException | Error noText) {
            // Code cannot use this value as a key.
        }
    }

    boolean isAlias(LockKey key) {
        return !aliases.isEmpty() && aliases.contains(key);
    }

    boolean isKnown() {
        return declaresPlainKey || samples.get() > 0;
    }

    boolean givesObjectText() {
        return givesObjectText;
    }
}
