/**
 * The data directory of a running broker: opening logs, background maintenance and disk health.
 * Imported by the broker's wiring.
 */
@NullMarked
package io.mlog.broker.disk;

import org.jspecify.annotations.NullMarked;
