package io.distlock.txn.autoconfigure.incoming;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Warns once if an incoming call has written with XA in an application that has another lock library. Thread-safe. */
public final class OtherLockLibraries {

    private static final Log logger = LogFactory.getLog(OtherLockLibraries.class);

    private static final List<String> TYPES = List.of(
            "org.redisson.api.RedissonClient",
            "org.springframework.integration.support.locks.LockRegistry",
            "com.baomidou.lock.LockTemplate");

    /** The lock starter declares it whether or not the application uses it. */
    private static final String OWN_REGISTRY = "distlockLockRegistry";

    private final ListableBeanFactory beans;
    private final AtomicBoolean isChecked = new AtomicBoolean();

    public OtherLockLibraries(ListableBeanFactory beans) {
        this.beans = beans;
    }

    void branchPrepared() {
        if (isChecked.getAndSet(true)) {
            return;
        }
        List<String> names = TYPES.stream()
                .filter(type -> ClassUtils.isPresent(type, null))
                .flatMap(type ->
                        Stream.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(type, null), true, false)))
                .filter(name -> !name.equals(OWN_REGISTRY))
                .toList();
        if (!names.isEmpty()) {
            logger.warn(
                    ("This service writes in distributed transactions, and has beans of another lock library: %s. Such a lock is released"
                                    + " before the changes commit, so its next holder can read old rows and overwrite an update. Where it protects"
                                    + " database changes, use @DistributedLock, which is held until the outcome.")
                            .formatted(names));
        }
    }
}
