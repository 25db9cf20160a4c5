/** Connects tiered storage to a broker's settings, threads and disk. */
@NullMarked
package io.mlog.features.tiering;

import org.jspecify.annotations.NullMarked;
