package io.distlock.lock.interceptor.session;

import io.distlock.diagnostics.BoundedSet;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockKey;
import io.distlock.lock.interceptor.call.LockedCall;
import io.distlock.lock.interceptor.call.WorkObserver;
import io.distlock.spring.LibraryInternals;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Warns once per lock name about a method that updates data which its session cached before the lock was acquired. Thread-safe.
 */
public final class SessionCacheCheck implements WorkObserver {

    private static final Log logger = LogFactory.getLog(SessionCacheCheck.class);

    private static final String PACKAGE = SessionCacheCheck.class.getPackageName();

    private static final String UNCHECKED = "Locked methods that update data cached before the lock are not reported.";

    private final WorkObserver next;
    private final List<SessionCache> caches;
    private final Problems problems;

    /** These locks are no longer watched. Names beyond the capacity stay watched. */
    private final BoundedSet<String> reported = new BoundedSet<>(1_000);

    private SessionCacheCheck(WorkObserver next, List<SessionCache> caches, Problems problems) {
        this.next = next;
        this.problems = problems;
        this.caches = List.copyOf(caches);
    }

    /** Adds the check to an observer, if Hibernate or MyBatis is on the class path. */
    public static WorkObserver around(WorkObserver next, Problems problems) {
        if (!isPresent("org.springframework.transaction.support.TransactionSynchronizationManager")) {
            return next;
        }
        List<SessionCache> caches = new ArrayList<>();
        if (isPresent("org.hibernate.Session")
                && isPresent("org.springframework.orm.jpa.EntityManagerHolder")
                && LibraryInternals.of("Hibernate")
                        .calledBy(PACKAGE + ".HibernateSessionCache")
                        .checkOrWarn(logger, UNCHECKED)) {
            caches.add(new HibernateSessionCache());
        }
        if (isPresent("org.apache.ibatis.session.SqlSession")
                && isPresent("org.mybatis.spring.SqlSessionHolder")
                && MyBatisSessionCache.internals().checkOrWarn(logger, UNCHECKED)) {
            caches.add(new MyBatisSessionCache());
        }
        return caches.isEmpty() ? next : new SessionCacheCheck(next, caches, problems);
    }

    @Override
    public @Nullable Object observe(LockedCall call, Work work) throws Throwable {
        List<SessionCache.Watch> watches = watch(call);
        try {
            return next.observe(call, work);
        } finally {
            watches.forEach(watch -> end(watch, call));
        }
    }

    private List<SessionCache.Watch> watch(LockedCall call) {
        var resources = TransactionSynchronizationManager.getResourceMap().values();
        if (resources.isEmpty() || reported.contains(call.operation().name()) || mayBeReentrant(call)) {
            return List.of();
        }
        Predicate<String> relevant = relevantData(call);
        List<SessionCache.Watch> watches = new ArrayList<>();
        for (Object resource : List.copyOf(resources)) {
            for (SessionCache cache : caches) {
                try {
                    cache.watch(resource, relevant).ifPresent(watches::add);
                } catch (RuntimeException | LinkageError e) {
                    cannotInspect(e);
                }
            }
        }
        return watches;
    }

    /** An optimistic call has no handle, and in a transaction an earlier call may already have read its version. */
    private static boolean mayBeReentrant(LockedCall call) {
        return call.operation().optimistic().isPresent()
                ? TransactionSynchronizationManager.isActualTransactionActive()
                : call.request().keys().stream()
                        .allMatch(key -> LockContext.current().handles(key).size() > 1);
    }

    /** Another lock of the caller may protect what is cached. In that case, only data that the key identifies is relevant. */
    private static Predicate<String> relevantData(LockedCall call) {
        int ownHandles = call.operation().optimistic().isPresent() ? 0 : 1;
        if (LockContext.current().handles().size() <= ownHandles) {
            return identifiers -> true;
        }
        List<String> keys = call.request().keys().stream()
                .filter(key -> LockContext.current().handles(key).size() <= ownHandles)
                .map(SessionCacheCheck::betweenColons)
                .toList();
        return identifiers -> keys.stream().anyMatch((":" + identifiers + ":")::contains);
    }

    private static String betweenColons(LockKey key) {
        String afterName = key.id().substring(key.name().length());
        return afterName.isEmpty() ? "::" : afterName + ":";
    }

    private void end(SessionCache.Watch watch, LockedCall call) {
        try {
            String name = call.operation().name();
            watch.end().ifPresent(finding -> {
                reported.offer(name);
                problems.report(
                        LockProblem.DATA_READ_BEFORE_LOCK,
                        name,
                        new Detail(ClassUtils.getQualifiedMethodName(
                                call.operation().method())),
                        new Detail(finding));
            });
        } catch (RuntimeException | LinkageError e) {
            cannotInspect(e);
        }
    }

    /** The check uses internals of the libraries, and must never fail the call. */
    private static void cannotInspect(Throwable failure) {
        logger.debug("Cannot check the session for data cached before the lock was acquired", failure);
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, SessionCacheCheck.class.getClassLoader());
    }
}
