package io.distlock.txn.tcc;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes the reservation of a {@link Try} last. It may not refuse: an exception means not yet, and it is called again until it returns.
 *
 * <p>Takes the arguments of the try and possibly, first or last, a {@link io.distlock.txn.BranchId}; returns nothing; neither private
 * nor static.
 *
 * <p>After those arguments it may take an {@code Optional} of the try's result, such as a generated ID, which is then recorded too. It is
 * empty if the try returned null, or ran before the confirm took it.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Confirm {}
