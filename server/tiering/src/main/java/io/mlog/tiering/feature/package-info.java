/** Connects tiered storage to a broker's settings, threads and disk. */
@NullMarked
package io.mlog.tiering.feature;

import org.jspecify.annotations.NullMarked;
