/**
 * Kafka's requests about transactions: those of producers and tools, and both ends of those between
 * brokers. Imported by {@code io.mlog.kafka} and the broker.
 */
@NullMarked
package io.mlog.kafka.transactions;

import org.jspecify.annotations.NullMarked;
