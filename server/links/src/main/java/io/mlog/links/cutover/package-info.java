/** Moves the writes of linked topics to this cluster: cutover, failover and the source's fence. */
@NullMarked
package io.mlog.links.cutover;

import org.jspecify.annotations.NullMarked;
