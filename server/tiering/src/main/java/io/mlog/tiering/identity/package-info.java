/** Confirms that the remote store is this cluster's, and that no copy of the cluster uses it. */
@NullMarked
package io.mlog.tiering.identity;

import org.jspecify.annotations.NullMarked;
