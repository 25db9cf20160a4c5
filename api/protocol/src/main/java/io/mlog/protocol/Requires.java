package io.mlog.protocol;

import io.mlog.model.Operation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The permissions that a request needs, which are those of the equivalent Kafka request. The build
 * generates the check, which runs in the order of the annotations.
 *
 * <p>A {@code field} is the path of a name in the request, such as {@code partitions.topic}. The
 * check covers each element of a list, and skips an empty optional. A request whose permissions
 * depend on its values overrides {@link RpcRequest#authorize} instead. A request with neither does
 * not compile.
 */
final class Requires {
    private Requires() {}

    @Retention(RetentionPolicy.SOURCE)
    @Target(ElementType.TYPE)
    @interface Cluster {
        Operation value();
    }

    @Retention(RetentionPolicy.SOURCE)
    @Target(ElementType.TYPE)
    @interface Topic {
        Operation value();

        String field() default "topic";
    }

    /** The operation is granted on the topic, or on the cluster for all topics. */
    @Retention(RetentionPolicy.SOURCE)
    @Target(ElementType.TYPE)
    @interface ClusterOrTopic {
        Operation value();

        String field() default "topic";
    }

    @Retention(RetentionPolicy.SOURCE)
    @Target(ElementType.TYPE)
    @interface Group {
        Operation value();

        String field() default "group";
    }

    @Retention(RetentionPolicy.SOURCE)
    @Target(ElementType.TYPE)
    @interface TransactionalId {
        Operation value();

        String field() default "transactionalId";
    }

    /** Every sender reaches the handler. */
    @Retention(RetentionPolicy.SOURCE)
    @Target(ElementType.TYPE)
    @interface Nothing {
        /** Why that is safe. */
        String value();
    }
}
