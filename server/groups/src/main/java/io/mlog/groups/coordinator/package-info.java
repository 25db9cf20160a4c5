/**
 * The entry point of group coordination: {@link io.mlog.groups.coordinator.KafkaGroups} starts
 * Kafka's coordinator and answers requests of Kafka's protocol and of the JSON RPC. The broker
 * imports it.
 */
@NullMarked
package io.mlog.groups.coordinator;

import org.jspecify.annotations.NullMarked;
