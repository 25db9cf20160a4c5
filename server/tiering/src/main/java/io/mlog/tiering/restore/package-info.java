/**
 * Rebuilds an empty cluster from another cluster's backup. It reads the source's objects, and
 * writes only under its own cluster's prefix. The broker's wiring imports it.
 */
@NullMarked
package io.mlog.tiering.restore;

import org.jspecify.annotations.NullMarked;
