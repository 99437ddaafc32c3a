package io.distlock.txn.autoconfigure.joined;

import io.distlock.diagnostics.Supertypes;
import io.distlock.spring.LibraryHook;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/**
 * Accesses MyBatis-Flex without depending on it. Its {@code DataSource} keeps the connections of a local transaction, and its manager commits
 * and closes them directly. A pool therefore has to join behind that {@code DataSource}.
 */
final class MyBatisFlex {

    private static final @Nullable Method GET_XID =
            LibraryHook.FLEX_TRANSACTION.method(null).orElse(null);

    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();

    private MyBatisFlex() {}

    static boolean isManager(Object manager) {
        return Supertypes.include(manager.getClass(), "com.mybatisflex.spring.FlexTransactionManager"::equals);
    }

    static boolean isDataSource(DataSource dataSource) {
        return !AopUtils.isAopProxy(dataSource)
                && Supertypes.include(dataSource.getClass(), LibraryHook.FLEX_DATA_SOURCE.owner::equals);
    }

    /** Whether this thread is in a transaction of the library. Spring does not know those of {@code Db.tx}. */
    static boolean isInTransaction() {
        return GET_XID != null && ReflectionUtils.invokeMethod(GET_XID, null) != null;
    }

    /** Returns the live map of targets; empty for a data source of another kind. */
    @SuppressWarnings("unchecked")
    static Map<String, DataSource> targetsOf(DataSource dataSource) {
        if (AopProxyUtils.getSingletonTarget(dataSource) instanceof DataSource target) {
            return targetsOf(target);
        }
        return isDataSource(dataSource)
                ? (Map<String, DataSource>)
                        Objects.requireNonNull(new DirectFieldAccessor(dataSource).getPropertyValue("dataSourceMap"))
                : Map.of();
    }

    /** Uses the fields, because {@code addDataSource} would decrypt a pool's credentials again. */
    static void replaceTargets(DataSource flex, UnaryOperator<DataSource> replacement) {
        DirectFieldAccessor fields = new DirectFieldAccessor(flex);
        targetsOf(flex).replaceAll((key, target) -> replacement.apply(target));
        if (fields.getPropertyValue("defaultDataSource") instanceof DataSource target) {
            fields.setPropertyValue("defaultDataSource", replacement.apply(target));
        }
    }

    /** Supplies the target that is selected for the calling thread. */
    static Supplier<DataSource> selectedTarget(DataSource flex) {
        Method selector = selectorOf(flex);
        ReflectionUtils.makeAccessible(selector);
        return () -> (DataSource) Objects.requireNonNull(ReflectionUtils.invokeMethod(selector, flex));
    }

    /** Returns a copy that has only this target. It shares the connections of the library's transactions, which belong to the thread. */
    static DataSource withTarget(DataSource flex, DataSource target) {
        DataSource copy = OBJENESIS.newInstance(flex.getClass());
        // Spring's shallowCopyFieldState skips final fields.
        ReflectionUtils.doWithFields(
                flex.getClass(),
                field -> {
                    ReflectionUtils.makeAccessible(field);
                    field.set(copy, field.get(flex));
                },
                field -> !Modifier.isStatic(field.getModifiers()));
        new DirectFieldAccessor(copy).setPropertyValues(Map.of("defaultDataSource", target, "dataSourceMap", Map.of()));
        return copy;
    }

    /** False for a subclass that selects targets itself, and could ignore {@link #withTarget}. */
    static boolean hasStandardSelection(DataSource flex) {
        return selectorOf(flex).getDeclaringClass().getName().equals(LibraryHook.FLEX_DATA_SOURCE.owner);
    }

    private static Method selectorOf(DataSource flex) {
        return Objects.requireNonNull(ReflectionUtils.findMethod(flex.getClass(), LibraryHook.FLEX_DATA_SOURCE.member));
    }
}
