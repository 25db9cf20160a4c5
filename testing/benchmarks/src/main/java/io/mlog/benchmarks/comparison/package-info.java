/** Runs the workloads on mlog and Apache Kafka in rounds, and reports the results. */
@NullMarked
package io.mlog.benchmarks.comparison;

import org.jspecify.annotations.NullMarked;
