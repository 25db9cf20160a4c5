/** Cluster links, between real Apache Kafka brokers and mlog processes. */
@NullMarked
package io.mlog.systemtests.links;

import org.jspecify.annotations.NullMarked;
