/** Times each feature through each of its interfaces, on a small and a large input. */
@NullMarked
package io.mlog.benchmarks.features;

import org.jspecify.annotations.NullMarked;
