/**
 * The Kafka edge: turns request frames of the Apache Kafka protocol into calls of the broker's
 * services, and the results into response frames. The only edge that uses {@code org.apache.kafka};
 * it knows no sockets, no Netty and starts no threads. Only the broker imports it. {@link
 * io.mlog.kafka.KafkaApi} lists the APIs; their handlers are in {@code records}, {@code admin} and
 * {@code metadata}, on what {@code api} offers.
 */
@NullMarked
package io.mlog.kafka;

import org.jspecify.annotations.NullMarked;
