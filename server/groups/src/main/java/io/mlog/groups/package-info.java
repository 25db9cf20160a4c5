/**
 * Consumer groups and their committed offsets: Apache Kafka's own group coordinator, embedded
 * behind an interface of bytes. Callers use {@link io.mlog.groups.GroupCoordination} and supply
 * {@link io.mlog.services.coordinator.CoordinatorLog}; neither has Kafka types. The only module
 * that may import {@code org.apache.kafka.coordinator}, {@code image}, {@code server}, {@code
 * storage} and {@code timeline}.
 */
@NullMarked
package io.mlog.groups;

import org.jspecify.annotations.NullMarked;
