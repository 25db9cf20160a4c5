/**
 * The requests of share consumers to a partition's leader, and those between brokers about stored
 * state. Loaded by the first such request; imported only by {@code io.mlog.kafka}.
 */
@NullMarked
package io.mlog.kafka.shares;

import org.jspecify.annotations.NullMarked;
