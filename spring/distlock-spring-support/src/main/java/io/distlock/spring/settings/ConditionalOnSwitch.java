package io.distlock.spring.settings;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Conditional;

/**
 * Matches on a boolean property in any spelling that Spring binds, such as {@code 1}, {@code yes} or {@code off}. Spring Boot's {@code
 * ConditionalOnBooleanProperty} compares text, so it matches neither {@code true} nor {@code false} for those.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Conditional(OnSwitchCondition.class)
public @interface ConditionalOnSwitch {

    /** Name of the property. */
    String value();

    /** The value for which the condition matches. */
    boolean havingValue() default true;

    /** Whether the condition matches if the property is missing or empty. */
    boolean matchIfMissing() default false;
}
