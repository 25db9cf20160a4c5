/**
 * The partitions that this broker hosts: each combines log, idempotence and high watermark; also
 * reads and writes over several partitions. Imports no Netty and starts no threads, so that a
 * simulator can drive it.
 *
 * <p>A {@link Partition} has the state of its replica and a role. State of a leader or a follower
 * alone belongs to the role and ends with it.
 */
@NullMarked
package io.mlog.partitions;

import org.jspecify.annotations.NullMarked;
