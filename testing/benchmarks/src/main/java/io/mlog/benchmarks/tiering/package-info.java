/**
 * The benchmarks of tiered storage: remote reads, produce latency during uploads, and reads from a
 * slow store. Nothing depends on this package.
 */
@NullMarked
package io.mlog.benchmarks.tiering;

import org.jspecify.annotations.NullMarked;
