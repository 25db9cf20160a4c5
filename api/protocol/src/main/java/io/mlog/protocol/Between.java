package io.mlog.protocol;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The inclusive range of a number. Without this annotation, a {@code long} may have any value, and
 * an {@code int} or {@code short} must not be negative.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.RECORD_COMPONENT)
@interface Between {
    long min() default 0;

    /** If it is not set, the largest value of the type. */
    long max() default Long.MAX_VALUE;
}
