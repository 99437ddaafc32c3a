package io.distlock.lock.autoconfigure.advice;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockManager;
import io.distlock.lock.autoconfigure.DistlockProperties;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/** Keeps the attributes of the annotation, which are read by name, and the components of the settings of a lock, which {@link LockSectionCheck} lists. */
final class LockAnnotationRuntimeHints implements RuntimeHintsRegistrar {

    /** Through these, the database's part of a lock identifies a driver's connection and reads its status. */
    private static final List<String> DRIVER_TYPES = List.of(
            "org.postgresql.core.BaseConnection",
            "com.mysql.cj.jdbc.JdbcConnection",
            "com.mysql.cj.jdbc.ha.LoadBalancedConnection",
            "com.mysql.cj.MysqlConnection",
            "com.mysql.cj.Session",
            "com.mysql.cj.protocol.ServerSession",
            "org.mariadb.jdbc.Connection",
            "org.mariadb.jdbc.client.Context");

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
        DRIVER_TYPES.forEach(type ->
                hints.reflection().registerTypeIfPresent(classLoader, type, MemberCategory.INVOKE_PUBLIC_METHODS));
    }
}
