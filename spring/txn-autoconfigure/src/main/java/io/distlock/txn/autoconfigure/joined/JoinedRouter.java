package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.spring.LibraryHook;
import io.distlock.spring.LibraryInternals;
import io.distlock.spring.jdbc.TransparentDataSource;
import io.distlock.txn.autoconfigure.database.Route;
import io.distlock.txn.xa.joined.JoinedWork;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** Connects a known routing {@code DataSource} to the proxies of its targets inside a distributed transaction. Thread-safe. */
final class JoinedRouter implements DataSourceProxies.Connections {

    private static final String RESOLVED = "resolvedDataSources";
    private static final String RESOLVED_DEFAULT = "resolvedDefaultDataSource";

    private final DataSource router;
    private final String name;
    private final JoinedDataSources targets;

    /** What replaces each target. Filled before the router is published. */
    private final List<DataSource> replacements = new ArrayList<>();

    /** Whether the router overrides {@code getConnection()}, for example to select a schema. */
    private final boolean preparesConnections;

    /** Identifies the {@code @DSTransactional} method of the thread; null for Spring's router. */
    private final @Nullable Method dynamicTransaction;

    private JoinedRouter(DataSource router, String name, JoinedDataSources targets) {
        this.router = router;
        this.name = name;
        this.targets = targets;
        Class<?> connecting = ClassUtils.getMethod(router.getClass(), "getConnection", new Class<?>[0])
                .getDeclaringClass();
        this.preparesConnections = connecting != AbstractRoutingDataSource.class
                && !connecting.getName().equals(LibraryHook.DYNAMIC_ROUTE.owner);
        ClassLoader loader = router.getClass().getClassLoader();
        this.dynamicTransaction = router instanceof AbstractRoutingDataSource
                ? null
                : LibraryHook.DYNAMIC_TRANSACTION.method(loader).orElse(null);
    }

    static LibraryInternals internals() {
        return LibraryInternals.of("Spring Framework")
                .field(AbstractRoutingDataSource.class, RESOLVED)
                .field(AbstractRoutingDataSource.class, RESOLVED_DEFAULT);
    }

    /** Joins the router's targets, and leaves the application's own map of them unchanged. */
    static JoinedRouter of(DataSource router, String name, JoinedDataSources targets) {
        JoinedRouter joined = new JoinedRouter(router, name, targets);
        if (router instanceof AbstractRoutingDataSource spring) {
            joined.joinTargets(spring);
            var unused = joined.substituteTargets();
        } else {
            Method getter = ClassUtils.getMethodIfAvailable(router.getClass(), "getDataSources");
            if (getter != null && ReflectionUtils.invokeMethod(getter, router) instanceof Map<?, ?> found) {
                joined.joinAll(found);
            }
        }
        return joined;
    }

    /** Recovery has to know every database from the start, so a later target cannot join. */
    @Override
    public Connection get(JoinedTransaction transaction) throws SQLException {
        if (dynamicTransaction != null
                && StringUtils.hasLength((String) ReflectionUtils.invokeMethod(dynamicTransaction, null))) {
            UnjoinedPoolCheck.escapes(transaction, JoinedProblem.DS_TRANSACTIONAL, name);
            return router.getConnection();
        }
        Object resolved = substituteTargets();
        DataSource target = Route.targetOf(router);
        DataSource replacement = targets.replacementOf(target).orElse(null);
        if (replacement == null) {
            UnjoinedPoolCheck.escapes(transaction, JoinedProblem.UNKNOWN_ROUTE, name);
        } else if (preparesConnections && !replacement.equals(target)) {
            UnjoinedPoolCheck.escapes(transaction, JoinedProblem.UNKNOWN_ROUTER, name);
        }
        UnjoinedPoolCheck.routed(transaction, Objects.requireNonNullElse(replacement, target), replacements);
        Connection connection =
                (preparesConnections ? router : Objects.requireNonNullElse(replacement, target)).getConnection();
        if (!isStillResolved(resolved) && !targets.isExempt(target) && RawConnections.isRaw(connection)) {
            connection.close();
            throw new SQLTransientConnectionException(
                    "The routing DataSource '%s' was initialized again while it selected a connection. Retry the request"
                            .formatted(name));
        }
        return targets.isExempt(target) ? accepted(connection, transaction) : connection;
    }

    private void joinTargets(AbstractRoutingDataSource spring) {
        Map<Object, DataSource> resolved;
        try {
            resolved = spring.getResolvedDataSources();
        } catch (IllegalStateException selectsTargetsItself) {
            return;
        }
        joinAll(resolved);
        DataSource fallback = spring.getResolvedDefaultDataSource();
        if (fallback != null) {
            replacements.add(targets.join(fallback, name + ".(default)"));
        }
    }

    /** A pool with several keys is named after the first, on every instance. */
    private void joinAll(Map<?, ?> byKey) {
        byKey.entrySet().stream()
                .sorted(Comparator.comparing(entry -> String.valueOf(entry.getKey())))
                .map(entry -> targets.join((DataSource) entry.getValue(), name + "." + entry.getKey()))
                .forEachOrdered(replacements::add);
    }

    /**
     * Lets the router's own {@code getConnection()} reach the proxies. Changes only Spring's private copy of the targets, which the
     * application replaces whenever it initializes the router again.
     *
     * @return that copy; null if this router needs no substitution
     */
    @SuppressWarnings("unchecked")
    private @Nullable Object substituteTargets() {
        if (!preparesConnections || !(router instanceof AbstractRoutingDataSource spring)) {
            return null;
        }
        Map<Object, DataSource> resolved = (Map<Object, DataSource>) ReflectionUtils.getField(field(RESOLVED), router);
        if (resolved != null && !resolved.values().stream().allMatch(TransparentDataSource.class::isInstance)) {
            resolved.replaceAll((key, target) -> targets.replacementOf(target).orElse(target));
        }
        DataSource fallback = spring.getResolvedDefaultDataSource();
        if (fallback != null) {
            targets.replacementOf(fallback)
                    .filter(replacement -> !(fallback instanceof TransparentDataSource))
                    .ifPresent(replacement -> ReflectionUtils.setField(field(RESOLVED_DEFAULT), router, replacement));
        }
        return resolved;
    }

    private boolean isStillResolved(@Nullable Object resolved) {
        return resolved == null || resolved == ReflectionUtils.getField(field(RESOLVED), router);
    }

    private static Field field(String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(AbstractRoutingDataSource.class, name));
        ReflectionUtils.makeAccessible(field);
        return field;
    }

    /** The router's transaction manager joins, and would otherwise report this connection as one that has escaped. */
    private static Connection accepted(Connection exempt, JoinedTransaction transaction) {
        ProxyFactory factory = new ProxyFactory(Connection.class, (MethodInterceptor) invocation -> {
            if (invocation.getMethod().getName().equals("isWrapperFor")
                    && invocation.getArguments()[0] == JoinedWork.Handle.class) {
                return true;
            }
            if (invocation.getMethod().getName().matches("createStatement|prepare.*|unwrap")
                    && transaction.isJoining()) {
                transaction.beforeStatement(); // otherwise, Spring keeps this route
            }
            return invocation.proceed();
        });
        factory.setTarget(exempt);
        return (Connection) factory.getProxy();
    }
}
