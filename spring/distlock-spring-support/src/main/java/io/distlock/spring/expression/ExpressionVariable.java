package io.distlock.spring.expression;

import org.jspecify.annotations.Nullable;

/**
 * Supplies a value, such as the current user or tenant, to the expressions of distlock's annotations. The bean name is the variable name. A
 * method parameter with the same name takes precedence. Implementations must be thread-safe.
 *
 * <pre>
 * &#64;Bean
 * ExpressionVariable tenant() {
 *     return TenantContext::currentId;
 * }
 *
 * &#64;DistributedLock(name = "stock", key = "{#tenant, #sku}")
 * public void reserve(String sku) { ... }
 * </pre>
 */
@FunctionalInterface
public interface ExpressionVariable {

    /** Returns the current value. Called on the thread that invokes the annotated method, for each expression that uses the variable. */
    @Nullable
    Object value();
}
