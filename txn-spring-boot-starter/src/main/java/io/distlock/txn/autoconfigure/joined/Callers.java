package io.distlock.txn.autoconfigure.joined;

import io.distlock.spring.LibraryInternals;
import java.util.function.Predicate;
import org.springframework.jdbc.support.incrementer.AbstractColumnMaxValueIncrementer;
import org.springframework.util.ClassUtils;

/** Recognizes libraries by the call stack, where JDBC does not reveal their intent. Used only inside distributed transactions. */
final class Callers {

    /** Enough for several wrappers and routers between a library and its pool. */
    private static final int FRAMES_MAX = 48;

    private static final String HIBERNATE_ISOLATED_WORK =
            "org.hibernate.resource.transaction.backend.jdbc.internal.JdbcIsolationDelegate";
    private static final String SHEDLOCK_PROVIDERS = "net.javacrumbs.shedlock.provider.";

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private Callers() {}

    static LibraryInternals hibernateInternals() {
        ClassLoader loader = Callers.class.getClassLoader();
        return LibraryInternals.of("Hibernate")
                .expect(
                        !ClassUtils.isPresent("org.hibernate.Session", loader)
                                || ClassUtils.isPresent(HIBERNATE_ISOLATED_WORK, loader),
                        HIBERNATE_ISOLATED_WORK);
    }

    /** These keep a block of IDs or a lock after their commit, so a later rollback must not undo it. */
    static boolean includeIsolatedWork() {
        return include(type -> AbstractColumnMaxValueIncrementer.class.isAssignableFrom(type)
                || type.getName().equals(HIBERNATE_ISOLATED_WORK)
                || type.getName().startsWith(SHEDLOCK_PROVIDERS));
    }

    /** MyBatis commits by itself unless it sees a transaction. */
    static boolean includeMyBatis() {
        return include(type -> type.getName().startsWith("org.mybatis."));
    }

    private static boolean include(Predicate<Class<?>> library) {
        return STACK.walk(
                frames -> frames.limit(FRAMES_MAX).anyMatch(frame -> library.test(frame.getDeclaringClass())));
    }
}
