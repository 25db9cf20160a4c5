/** Connects tiered storage to a broker's settings, threads and disk. */
@NullMarked
package io.mlog.broker.tiering;

import org.jspecify.annotations.NullMarked;
