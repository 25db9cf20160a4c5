/**
 * Brokers of mlog and of Apache Kafka, each a process of its own on this machine, alone or as a
 * cluster. The comparisons start, measure and kill them.
 */
@NullMarked
package io.mlog.benchmarks.brokers;

import org.jspecify.annotations.NullMarked;
