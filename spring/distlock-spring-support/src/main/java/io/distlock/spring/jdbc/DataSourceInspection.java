package io.distlock.spring.jdbc;

import io.distlock.spring.LibraryHook;
import java.lang.reflect.Modifier;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.target.AbstractPrototypeBasedTargetSource;
import org.springframework.aop.target.HotSwappableTargetSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * One traversal of a data source and its delegates. It avoids {@link DataSource#unwrap}, for which a router returns the target of the calling thread.
 * Confined to one thread.
 */
final class DataSourceInspection {

    private static final List<String> ROUTERS =
            List.of(LibraryHook.SPRING_ROUTE.owner, LibraryHook.DYNAMIC_ROUTE.owner);

    private static final String HIKARI = "com.zaxxer.hikari.";

    private static final List<String> POOLS_AND_DRIVERS = List.of(
            HIKARI,
            "com.alibaba.druid.pool.DruidDataSource",
            "org.apache.commons.dbcp2.",
            "org.apache.tomcat.",
            "com.mchange.",
            "io.agroal.",
            "oracle.",
            "org.postgresql.",
            "com.mysql.",
            "org.mariadb.",
            "org.h2.",
            "io.distlock.txn.xa.EnlistingDataSource",
            "io.distlock.txn.autoconfigure.xa.XaPoolDataSource");

    private static final List<String> PROXIES = List.of("org.springframework.jdbc.", "com.p6spy.", "net.ttddyy.");

    private final Set<DataSource> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<DataSourceKind> found = EnumSet.of(DataSourceKind.FIXED);
    private int targets;

    DataSourceKind inspect(DataSource dataSource) {
        visit(dataSource);
        return targets > 1 ? DataSourceKind.ROUTING : Collections.max(found);
    }

    boolean hasVisited(Class<?> type) {
        return visited.stream().anyMatch(type::isInstance);
    }

    private void visit(DataSource dataSource) {
        if (!visited.add(dataSource)) {
            return;
        }
        if (dataSource instanceof Advised proxy) {
            visitTarget(proxy);
        } else if (isOneOf(POOLS_AND_DRIVERS, dataSource)) {
            targets++;
            if (isOneOf(List.of(HIKARI), dataSource)) { // can pool the connections of a router
                delegates(dataSource).stream()
                        .map(DataSourceKind::of)
                        .filter(DataSourceKind::isVariable)
                        .forEach(found::add);
            }
        } else if (ROUTERS.stream().anyMatch(router -> wraps(dataSource, router))) {
            found.add(DataSourceKind.ROUTING);
        } else {
            if (!isOneOf(PROXIES, dataSource)) {
                found.add(DataSourceKind.UNKNOWN);
            }
            List<DataSource> delegates = delegates(dataSource);
            if (delegates.isEmpty()) {
                targets++;
            }
            delegates.forEach(this::visit);
        }
    }

    private void visitTarget(Advised proxy) {
        if (proxy instanceof ScopedObject
                || proxy.getTargetSource() instanceof HotSwappableTargetSource
                || proxy.getTargetSource() instanceof AbstractPrototypeBasedTargetSource) {
            found.add(DataSourceKind.REPLACEABLE);
            return;
        }
        if (!(proxy instanceof TransparentDataSource)) {
            found.add(DataSourceKind.UNKNOWN); // advice can route
        }
        try {
            if (proxy.getTargetSource().getTarget() instanceof DataSource target) {
                visit(target);
            }
        } catch (Exception e) {
            throw new IllegalStateException("Cannot resolve the target of a DataSource proxy", e);
        }
    }

    private static boolean isOneOf(List<String> prefixes, DataSource dataSource) {
        return prefixes.stream().anyMatch(dataSource.getClass().getName()::startsWith);
    }

    private static boolean wraps(DataSource dataSource, String className) {
        try {
            Class<?> type = ClassUtils.forName(className, DataSourceInspection.class.getClassLoader());
            return type.isInstance(dataSource) || dataSource.isWrapperFor(type);
        } catch (ClassNotFoundException | SQLException | RuntimeException e) {
            return false; // the library is absent, or the wrapper does not implement the method
        }
    }

    private static List<DataSource> delegates(DataSource dataSource) {
        if (dataSource instanceof LazyConnectionDataSourceProxy lazy) {
            // Its second target only serves connections that are set to read-only.
            DataSource target = lazy.getTargetDataSource();
            return target == null ? List.of() : List.of(target);
        }
        List<DataSource> delegates = new ArrayList<>();
        try {
            ReflectionUtils.doWithFields(
                    dataSource.getClass(),
                    field -> elements(field.get(dataSource))
                            .filter(DataSource.class::isInstance)
                            .map(DataSource.class::cast)
                            .forEach(delegates::add),
                    field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
        } catch (IllegalStateException | LinkageError missingType) {
            // The remaining fields count as inaccessible.
        }
        return delegates;
    }

    private static Stream<?> elements(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return elements(map.values());
        }
        if (value instanceof Collection<?> collection) {
            return elements(collection.toArray());
        }
        return value instanceof Object[] array ? Arrays.stream(array) : Stream.ofNullable(value);
    }
}
