/** Kafka's APIs with which clients find brokers, topics and coordinators. */
@NullMarked
package io.mlog.kafka.metadata;

import org.jspecify.annotations.NullMarked;
