/** The workloads of the comparison in which no broker fails. */
@NullMarked
package io.mlog.benchmarks.loads;

import org.jspecify.annotations.NullMarked;
