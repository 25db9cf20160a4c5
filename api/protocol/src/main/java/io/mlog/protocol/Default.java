package io.mlog.protocol;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The JSON field may be missing, and then has this value. It is always written. */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.RECORD_COMPONENT)
@interface Default {
    /** A Java expression. If it is not set, the default is 0, false, empty or null. */
    String value() default "";
}
