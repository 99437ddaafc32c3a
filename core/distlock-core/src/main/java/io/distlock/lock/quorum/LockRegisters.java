package io.distlock.lock.quorum;

import io.distlock.consensus.Register;
import io.distlock.consensus.RegisterKey;
import io.distlock.consensus.RegisterResult;
import io.distlock.consensus.RegisterResult.Chosen;
import io.distlock.consensus.RegisterResult.NotApplied;
import io.distlock.digest.Sha256;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads and changes the registers of locks. Every outcome but success is an exception. Thread-safe. */
final class LockRegisters {

    /** What a register may be called at the most. */
    private static final int NAME_LENGTH_MAX = 512;

    private final Register register;
    private final String prefix;
    private volatile boolean lastWriteFailed;

    LockRegisters(Register register, String prefix) {
        this.register = register;
        this.prefix = prefix;
    }

    CompletionStage<RegisteredLock> read(LockKey key) {
        return answer(key, register.get(keyOf(key)), RegisteredLock::parse);
    }

    /** Changes a lock; nothing is written where the function returns what it was given. */
    CompletionStage<RegisteredLock> change(LockKey key, UnaryOperator<RegisteredLock> function) {
        TextChange change = new TextChange(function);
        CompletionStage<RegisterResult> update = register.update(keyOf(key), change)
                .thenApply(result -> {
                    // Contention and local limits say nothing about the servers.
                    if (!(result instanceof NotApplied refused)
                            || refused.reason() == RegisterResult.Reason.UNAVAILABLE) {
                        lastWriteFailed = !(result instanceof Chosen);
                    }
                    return result;
                });
        return answer(key, update, change::read);
    }

    /** Whether the last change ended without the confirmation of a majority. */
    boolean lastWriteFailed() {
        return lastWriteFailed;
    }

    /** Reads a register that nobody writes. */
    CompletionStage<Void> ping() {
        return register.get(RegisterKey.of(prefix + "/ping")).handle((result, failure) -> {
            if (failure == null && result instanceof Chosen) {
                return null;
            }
            throw failure(prefix + "/ping", result, failure);
        });
    }

    /** A name for each lock, also where it is longer than the names of registers. */
    RegisterKey keyOf(LockKey key) {
        String name = prefix + "/lock/" + key.id();
        return RegisterKey.of(
                name.length() <= NAME_LENGTH_MAX
                        ? name
                        : prefix + "/long/" + key.name() + "/" + HexFormat.of().formatHex(Sha256.of(key.id())));
    }

    private static CompletionStage<RegisteredLock> answer(
            LockKey key, CompletionStage<RegisterResult> stage, Function<Optional<String>, RegisteredLock> reader) {
        return stage.handle((result, failure) -> {
            if (failure != null || !(result instanceof Chosen chosen)) {
                throw failure(key.id(), result, failure);
            }
            try {
                return reader.apply(chosen.value());
            } catch (IllegalArgumentException e) {
                throw failure(key.id(), result, e);
            }
        });
    }

    private static LockStoreException failure(
            String name, @Nullable RegisterResult result, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause != null) {
            return new LockStoreException("The register of '%s' failed: %s".formatted(name, cause), cause);
        }
        return new LockStoreException(
                result instanceof NotApplied refused
                        ? "The register of '%s' was not reached: %s".formatted(name, refused.reason())
                        : "It is unknown whether the register of '%s' was changed: no majority responded"
                                .formatted(name));
    }

    /**
     * Changes the text of a register as a lock. The register runs it as often as it needs, one run after the other, and mostly ends up with what
     * the latest run has written, which then need not be parsed again.
     */
    private static final class TextChange implements UnaryOperator<Optional<String>> {

        private final UnaryOperator<RegisteredLock> change;
        private volatile Written latest = new Written(RegisteredLock.NEW, Optional.empty());

        private record Written(RegisteredLock lock, Optional<String> text) {}

        TextChange(UnaryOperator<RegisteredLock> change) {
            this.change = change;
        }

        @Override
        public Optional<String> apply(Optional<String> text) {
            RegisteredLock found = RegisteredLock.parse(text);
            RegisteredLock next = change.apply(found);
            Written written = new Written(next, next.equals(found) ? text : Optional.of(next.pack()));
            latest = written;
            return written.text();
        }

        /** What a text of the register says. */
        RegisteredLock read(Optional<String> text) {
            Written written = latest;
            return written.text().equals(text) ? written.lock() : RegisteredLock.parse(text);
        }
    }
}
