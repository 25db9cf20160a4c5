/** Measures cluster links against a real Kafka source. */
@NullMarked
package io.mlog.benchmarks.links;

import org.jspecify.annotations.NullMarked;
