package io.distlock.spring;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.ConfigProblem;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Internal members of optional libraries, without which a feature would silently stop working. */
public enum LibraryHook {
    SPRING_ROUTE(Use.SPRING, "lookup.AbstractRoutingDataSource", "determineTargetDataSource"),
    DYNAMIC_ROUTE(Use.DYNAMIC, "ds.AbstractRoutingDataSource", "determineDataSource"),
    DYNAMIC_TRANSACTION(Use.DYNAMIC, "tx.TransactionContext", "getXID"),
    FLEX_DATA_SOURCE(Use.FLEX, "datasource.FlexDataSource", "getDataSource"),
    FLEX_TRANSACTION(Use.FLEX, "transaction.TransactionContext", "getXID"),
    HIKARI_POOL(new Use("com.zaxxer.hikari.HikariConfig", "expose pool metrics"), "HikariDataSource", "pool"),
    MYSQL_SESSION(new Use("com.mysql.cj.jdbc.Driver", "detect reconnects"), "JdbcConnection", "getId"),
    MARIADB_SESSION(new Use("org.mariadb.jdbc.Configuration", "detect reconnects"), "Connection", "getThreadId"),
    ENTITY_CACHE(Use.HIBERNATE, "persister.entity.AbstractEntityPersister", "EntityDataAccess"),
    COLLECTION_CACHE(Use.HIBERNATE, "persister.collection.AbstractCollectionPersister", "CollectionDataAccess"),
    NATURAL_ID_CACHE(Use.HIBERNATE, "metamodel.mapping.internal.AbstractNaturalIdMapping", "NaturalIdDataAccess"),
    QUERY_CACHE(Use.HIBERNATE, "cache.internal.QueryResultsCacheImpl", "QueryResultsRegion"),
    TIMESTAMPS_CACHE(Use.HIBERNATE, "cache.internal.TimestampsCacheEnabledImpl", "TimestampsRegion"),
    REDISSON_CLIENT(Use.REDISSON, "RedissonConnectionFactory", "redisson");

    public final String owner;
    public final String member;
    public final String marker;
    private final String purpose;

    /** The owner is relative to the marker's package. The member is a method without parameters, or a field's name or type. */
    LibraryHook(Use use, String owner, String member) {
        this.marker = use.marker();
        this.purpose = use.purpose();
        this.owner = ClassUtils.getPackageName(marker) + "." + owner;
        this.member = member;
    }

    public Optional<Method> method(@Nullable ClassLoader loader) {
        return ClassUtils.isPresent(owner, loader)
                ? Optional.ofNullable(ReflectionUtils.findMethod(ClassUtils.resolveClassName(owner, loader), member))
                : Optional.empty();
    }

    /**
     * Reports a library that is present without this member. Initializes no class, and skips native images, which hide members.
     *
     * @param isNeeded whether a guarantee of the application depends on the member; asked only if it is missing
     */
    public void check(ClassLoader loader, Problems problems, BooleanSupplier isNeeded) {
        if (!NativeDetector.inNativeImage() && isMissing(loader)) {
            problems.reportAtStartup(
                    isNeeded.getAsBoolean() ? ConfigProblem.LIBRARY_INTERNALS : ConfigProblem.CHANGED_LIBRARY,
                    ClassUtils.getPackageName(marker),
                    owner + "#" + member,
                    purpose);
        }
    }

    private boolean isMissing(ClassLoader loader) {
        try {
            return ClassUtils.isPresent(marker, loader)
                    && !hasField(loader)
                    && method(loader).isEmpty();
        } catch (ClassNotFoundException | RuntimeException | LinkageError e) {
            return false; // an optional dependency of the library may be absent, which says nothing about the member
        }
    }

    private boolean hasField(ClassLoader loader) throws ClassNotFoundException {
        return ClassUtils.isPresent(owner, loader)
                && Stream.of(Class.forName(owner, false, loader).getDeclaredFields())
                        .anyMatch(field -> field.getName().equals(member)
                                || field.getType().getSimpleName().equals(member));
    }

    /** The marker is a public class that shows the library's presence. */
    private record Use(String marker, String purpose) {
        static final Use SPRING = new Use("org.springframework.jdbc.datasource.DataSourceUtils", "detect routes");
        static final Use DYNAMIC = new Use(
                "com.baomidou.dynamic.datasource.DynamicRoutingDataSource", "detect routes and @DSTransactional");
        static final Use FLEX = new Use("com.mybatisflex.core.BaseMapper", "join its pool and detect Db.tx");
        static final Use HIBERNATE = new Use("org.hibernate.Session", "keep uncommitted data out of its caches");
        static final Use REDISSON =
                new Use("org.redisson.spring.data.connection.RedissonConnectionFactory", "lock on its servers");
    }
}
