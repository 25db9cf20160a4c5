/** The counts, durations and seeds of tests. */
@NullMarked
package io.mlog.scale;

import org.jspecify.annotations.NullMarked;
