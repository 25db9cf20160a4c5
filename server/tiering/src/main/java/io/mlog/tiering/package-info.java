/** Tiered storage as a feature of a broker. Only the broker and the simulation import it. */
@NullMarked
package io.mlog.tiering;

import org.jspecify.annotations.NullMarked;
