/**
 * The delivery of records by a partition's leader, around Kafka's {@code SharePartition}.
 * Everything here belongs to one thread. Imported only inside this module.
 */
@NullMarked
package io.mlog.shares.delivery;

import org.jspecify.annotations.NullMarked;
