/**
 * mlog's one class in Kafka's package, which gives access to package-private members. Imported only
 * by {@code io.mlog.shares.delivery}.
 */
@NullMarked
package kafka.server.share;

import org.jspecify.annotations.NullMarked;
