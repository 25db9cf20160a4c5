/**
 * Tiered storage. The package {@code feature} adds it to a broker, and the simulation runs the
 * rest.
 */
@NullMarked
package io.mlog.tiering;

import org.jspecify.annotations.NullMarked;
