/** The counts, durations and seeds of tests, and the interface of fuzz targets. */
@NullMarked
package io.mlog.scale;

import org.jspecify.annotations.NullMarked;
