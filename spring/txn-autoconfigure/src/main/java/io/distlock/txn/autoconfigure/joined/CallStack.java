package io.distlock.txn.autoconfigure.joined;

import io.distlock.spring.LibraryInternals;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.incrementer.AbstractColumnMaxValueIncrementer;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.util.ClassUtils;

/** Recognizes libraries by the call stack, where JDBC does not reveal their intent. */
final class CallStack {

    /** Enough for several wrappers and routers between a library and its pool. */
    private static final int FRAMES_MAX = 48;

    /** Enough to get from a pool's proxy to the code that asks for its resource key. */
    private static final int LOOKUP_FRAMES_MAX = 24;

    private static final String HIBERNATE_ISOLATED_WORK =
            "org.hibernate.resource.transaction.backend.jdbc.internal.JdbcIsolationDelegate";
    private static final String SHEDLOCK_PROVIDERS = "net.javacrumbs.shedlock.provider.";

    private static final StackWalker STACK =
            StackWalker.getInstance(Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE), FRAMES_MAX);

    private CallStack() {}

    static LibraryInternals hibernateInternals() {
        ClassLoader loader = CallStack.class.getClassLoader();
        return LibraryInternals.of("Hibernate")
                .expect(
                        !ClassUtils.isPresent("org.hibernate.Session", loader)
                                || ClassUtils.isPresent(HIBERNATE_ISOLATED_WORK, loader),
                        HIBERNATE_ISOLATED_WORK);
    }

    /** These keep a block of IDs or a lock after their commit, so a later rollback must not undo it. */
    static boolean includesIsolatedWork() {
        return includes(type -> AbstractColumnMaxValueIncrementer.class.isAssignableFrom(type)
                || type.getName().equals(HIBERNATE_ISOLATED_WORK)
                || type.getName().startsWith(SHEDLOCK_PROVIDERS));
    }

    /** Whether Spring asks for a resource key through a second AOP proxy. */
    static boolean includesOuterProxy() {
        return STACK.walk(frames -> frames.limit(LOOKUP_FRAMES_MAX)
                        .takeWhile(frame -> frame.getDeclaringClass() != TransactionSynchronizationUtils.class)
                        .filter(frame -> frame.getMethodName().equals("getWrappedObject"))
                        .count())
                > 1;
    }

    /** These leave the commit to the transaction that they see, as do all users of {@link DataSourceUtils}. */
    static boolean includesPersistenceFramework() {
        return includes(type -> type == DataSourceUtils.class
                || type.getName().startsWith("org.mybatis.")
                || type.getName().startsWith("org.apache.ibatis.")
                || type.getName().startsWith("org.springframework.orm.")
                || type.getName().startsWith("org.hibernate."));
    }

    private static boolean includes(Predicate<Class<?>> library) {
        return STACK.walk(
                frames -> frames.limit(FRAMES_MAX).anyMatch(frame -> library.test(frame.getDeclaringClass())));
    }
}
