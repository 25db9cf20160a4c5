package io.mlog.protocol;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares how a request is sent. Every request needs this annotation and its {@link Requires
 * permissions}. The build generates the request's {@link RequestType} from it.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
@interface Sent {
    Destination to();

    Impact impact();

    Sender by() default Sender.CLIENT;
}
