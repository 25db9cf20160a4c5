/** Kafka's APIs for operators: topics, configs, partitions, leaders, log directories. */
@NullMarked
package io.mlog.kafka.admin;

import org.jspecify.annotations.NullMarked;
