/** Measures the key index, lookups and conditional writes. */
@NullMarked
package io.mlog.benchmarks.keys;

import org.jspecify.annotations.NullMarked;
