package io.distlock.lock.autoconfigure.advice;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.autoconfigure.DistlockProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/** Keeps the attributes of the annotation, which are read by name, and the components of the settings of a lock, which {@link LockSectionCheck} lists. */
final class LockAnnotationRuntimeHints implements RuntimeHintsRegistrar {

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.reflection()
                .registerType(DistributedLock.class, MemberCategory.INVOKE_DECLARED_METHODS)
                .registerType(LockManager.class, MemberCategory.INVOKE_DECLARED_METHODS)
                .registerType(DistlockProperties.Lock.class, MemberCategory.INVOKE_DECLARED_METHODS)
                .registerTypeIfPresent( // see ActiveSynchronizations
                        classLoader,
                        "org.springframework.transaction.support.TransactionSynchronizationManager",
                        type -> type.withField("synchronizations"));
    }
}
