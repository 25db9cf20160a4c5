/** The workloads of the comparison in which a broker stops, fails or returns. */
@NullMarked
package io.mlog.benchmarks.failover;

import org.jspecify.annotations.NullMarked;
