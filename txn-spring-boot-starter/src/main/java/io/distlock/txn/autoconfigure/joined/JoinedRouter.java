package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.autoconfigure.database.Route;
import io.distlock.txn.xa.joined.JoinedWork;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    /** The targets that were seen at startup. */
    interface Targets {

        /** Returns what replaces a target, which can be the target itself. */
        DataSource join(DataSource target, String name);

        /** As {@link #join}; empty for a target that was not seen. */
        Optional<DataSource> replacementOf(DataSource target);

        boolean isExempt(DataSource target);
    }

    private static final String DYNAMIC_ROUTER = "com.baomidou.dynamic.datasource.ds.AbstractRoutingDataSource";
    private static final String DYNAMIC_TRANSACTIONS = "com.baomidou.dynamic.datasource.tx.TransactionContext";

    private final DataSource router;
    private final String name;
    private final Targets targets;

    /** Whether the router overrides {@code getConnection()}, for example to select a schema. */
    private final boolean preparesConnections;

    /** Identifies the {@code @DSTransactional} method of the thread; null for Spring's router. */
    private final @Nullable Method dynamicTransaction;

    private JoinedRouter(DataSource router, String name, Targets targets) {
        this.router = router;
        this.name = name;
        this.targets = targets;
        Class<?> connecting = ClassUtils.getMethod(router.getClass(), "getConnection", new Class<?>[0])
                .getDeclaringClass();
        this.preparesConnections = connecting != AbstractRoutingDataSource.class
                && !connecting.getName().equals(DYNAMIC_ROUTER);
        ClassLoader loader = router.getClass().getClassLoader();
        this.dynamicTransaction = router instanceof AbstractRoutingDataSource
                        || !ClassUtils.isPresent(DYNAMIC_TRANSACTIONS, loader)
                ? null
                : ClassUtils.getMethodIfAvailable(ClassUtils.resolveClassName(DYNAMIC_TRANSACTIONS, loader), "getXID");
    }

    /** Joins the router's targets. Leaves the router unchanged, unless its own {@code getConnection()} has to reach their proxies. */
    static JoinedRouter of(DataSource router, String name, Targets targets) {
        JoinedRouter joined = new JoinedRouter(router, name, targets);
        if (router instanceof AbstractRoutingDataSource spring) {
            joined.joinTargets(spring);
        } else {
            Method getter = ClassUtils.getMethodIfAvailable(router.getClass(), "getDataSources");
            if (getter != null && ReflectionUtils.invokeMethod(getter, router) instanceof Map<?, ?> found) {
                var unused = joined.joinAll(found);
            }
        }
        return joined;
    }

    /** Recovery has to know every database from the start, so a later target cannot join. */
    @Override
    public Connection get(JoinedTransaction transaction) throws SQLException {
        if (dynamicTransaction != null
                && StringUtils.hasLength((String) ReflectionUtils.invokeMethod(dynamicTransaction, null))) {
            transaction.transactionOfRouter(name);
            return router.getConnection();
        }
        DataSource target = Route.targetOf(router);
        DataSource replacement = targets.replacementOf(target).orElse(null);
        if (replacement == null) {
            transaction.unknownRoute(name);
        } else if (preparesConnections && !replacement.equals(target)) {
            transaction.unknownRouter(name);
        }
        Connection connection =
                (preparesConnections ? router : Objects.requireNonNullElse(replacement, target)).getConnection();
        return targets.isExempt(target) ? accepted(connection) : connection;
    }

    private void joinTargets(AbstractRoutingDataSource spring) {
        Map<Object, DataSource> resolved;
        try {
            resolved = spring.getResolvedDataSources();
        } catch (IllegalStateException selectsTargetsItself) {
            return;
        }
        Map<Object, Object> replacements = joinAll(resolved);
        DataSource fallback = spring.getResolvedDefaultDataSource();
        DataSource fallbackReplacement = fallback == null ? null : targets.join(fallback, name + ".(default)");
        if (preparesConnections && !(replacements.equals(resolved) && Objects.equals(fallbackReplacement, fallback))) {
            spring.setTargetDataSources(replacements);
            if (fallbackReplacement != null) {
                spring.setDefaultTargetDataSource(fallbackReplacement);
            }
            spring.initialize();
        }
    }

    /** A pool with several keys is named after the first, on every instance. */
    private Map<Object, Object> joinAll(Map<?, ?> byKey) {
        Map<Object, Object> replacements = new HashMap<>();
        byKey.entrySet().stream()
                .sorted(Comparator.comparing(entry -> String.valueOf(entry.getKey())))
                .forEach(entry -> replacements.put(
                        entry.getKey(), targets.join((DataSource) entry.getValue(), name + "." + entry.getKey())));
        return replacements;
    }

    /** The router's transaction manager joins, and would otherwise report this connection as one that has escaped. */
    private static Connection accepted(Connection exempt) {
        ProxyFactory factory = new ProxyFactory(Connection.class, (MethodInterceptor) invocation -> {
            if (invocation.getMethod().getName().equals("isWrapperFor")
                    && invocation.getArguments()[0] == JoinedWork.Handle.class) {
                return true;
            }
            return invocation.proceed();
        });
        factory.setTarget(exempt);
        return (Connection) factory.getProxy();
    }
}
