package io.distlock.txn;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a repeated call of a {@code @Transactional} method take effect once. The first call with a key stores its result in the method's own
 * transaction. A repeat returns that result without running the method, and runs it only if the first call was rolled back.
 *
 * <pre>
 * &#64;Idempotent(name = "place-order", key = "#requestId")
 * &#64;Transactional
 * public Receipt place(String requestId, Order order) { ... }
 * </pre>
 *
 * <p>Every exception rolls the work and the record back, also a checked one, unless {@code noRollbackFor} names it.
 *
 * <p>Requires {@code distlock.txn.idempotency.enabled=true} and the table {@code distlock_txn_request}. A call can throw {@link
 * InvalidIdempotencyKeyException}, {@link RequestInProgressException} or {@link IdempotencyKeyReusedException}. The method has not run then,
 * and an enclosing transaction can still commit.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface Idempotent {

    /**
     * Name of the operation, of at most 200 characters. Keys are unique within it. Defaults to the names of the class and method, so set it
     * if the records must survive a renaming.
     */
    String name() default "";

    /**
     * SpEL expression for the key, such as {@code #requestId} or <code>{#tenant, #order.id}</code>. It can use the parameters and {@code
     * ExpressionVariable} beans. No part may be null or blank, and text may have at most 255 characters.
     */
    String key();

    /**
     * SpEL expression whose value a repeat must share with the first call, such as {@code #event.data}. By default, all arguments are
     * compared. The expression of the key compares nothing else. The principal is always compared.
     */
    String compare() default "";

    /**
     * SpEL expression that decides whether the annotation applies to a call, such as {@code #requestId != null}. If it is false, the method
     * runs without a key and leaves no record.
     */
    String condition() default "";
}
