package io.distlock.txn.autoconfigure.database;

import io.distlock.spring.LibraryHook;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/** The target that a routing {@code DataSource} selected when a local transaction began. Confined to one thread. */
public final class Route {

    private static final Logger log = LoggerFactory.getLogger(Route.class);

    /** The protected methods with which the routers on the class path select a target. */
    private static final List<Method> SELECTORS = Stream.of(LibraryHook.SPRING_ROUTE, LibraryHook.DYNAMIC_ROUTE)
            .flatMap(hook -> hook.method(Route.class.getClassLoader()).stream())
            .filter(Method::trySetAccessible)
            .toList();

    private static final int DEPTH_MAX = 10;

    /** Enough for a random choice among 16 targets to miss one of them less than once in 10^14 times. */
    private static final int SAMPLES_MAX = 512;

    /** A router that selects the same target this often in a row does not balance load. */
    private static final int SAMPLES_STABLE = 32;

    private final DataSource dataSource;
    private final DataSource target;

    private Route(DataSource dataSource, DataSource target) {
        this.dataSource = dataSource;
        this.target = target;
    }

    /** Returns the route of this thread, or null if there is no known router. Opens no connection. */
    public static @Nullable Route current(DataSource dataSource) {
        DataSource target = select(dataSource);
        return target == null ? null : new Route(dataSource, target);
    }

    /**
     * Returns the target that is selected now, if the route has changed. A router that balances load returns to the original target when
     * asked repeatedly, which is no change. Opens no connection.
     */
    public Optional<DataSource> changedTarget() {
        DataSource first = select(dataSource);
        DataSource selected = first;
        boolean varies = false;
        for (int sample = 0; sample < (varies ? SAMPLES_MAX : SAMPLES_STABLE); sample++) {
            if (selected == null || selected.equals(target)) {
                return Optional.empty();
            }
            varies |= !selected.equals(first);
            selected = select(dataSource);
        }
        return Optional.ofNullable(first);
    }

    /** Whether the router can no longer select any target for this thread. */
    public boolean isCleared() {
        return select(dataSource) == null;
    }

    /** The pool that was selected. */
    public DataSource target() {
        return target;
    }

    /** Follows proxies and nested routers. */
    private static @Nullable DataSource select(DataSource dataSource) {
        DataSource selected = null;
        try {
            for (int depth = 0; depth < DEPTH_MAX; depth++) {
                DataSource next = selectOnce(selected == null ? dataSource : selected);
                if (next == null) {
                    break;
                }
                selected = next;
            }
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) {
            // The thread has no route, or a wrapper does not implement unwrap.
            log.debug("Cannot determine the route of a DataSource", e);
        }
        return selected;
    }

    /** Whether the data source itself is a known router, and not a wrapper of one. */
    public static boolean isRouter(DataSource dataSource) {
        return SELECTORS.stream()
                .anyMatch(selector -> selector.getDeclaringClass().isInstance(dataSource));
    }

    /** The target that a {@linkplain #isRouter router} selects for this thread. Throws what the router throws. */
    public static DataSource targetOf(DataSource router) {
        Method selector = SELECTORS.stream()
                .filter(known -> known.getDeclaringClass().isInstance(router))
                .findFirst()
                .orElseThrow();
        return (DataSource) Objects.requireNonNull(ReflectionUtils.invokeMethod(selector, router));
    }

    private static @Nullable DataSource selectOnce(DataSource dataSource)
            throws SQLException, ReflectiveOperationException {
        for (Method selector : SELECTORS) {
            if (dataSource.isWrapperFor(selector.getDeclaringClass())) {
                return (DataSource) selector.invoke(dataSource.unwrap(selector.getDeclaringClass()));
            }
        }
        return null;
    }
}
