/**
 * Kafka's APIs for records: produce, fetch with its sessions, offsets, and the fetches between
 * mlog's own brokers.
 */
@NullMarked
package io.mlog.kafka.records;

import org.jspecify.annotations.NullMarked;
