/**
 * The life of this broker in its cluster: how it is admitted, stays in service and stops, and its
 * work as leader of the metadata. Decisions are made in {@code core.controller} and {@code
 * core.metadata}; the broker's wiring alone imports this.
 */
@NullMarked
package io.mlog.broker.life;

import org.jspecify.annotations.NullMarked;
