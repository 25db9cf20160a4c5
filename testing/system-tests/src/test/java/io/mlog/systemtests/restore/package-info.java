/** Restoring a whole cluster from the remote store, with real processes and clients. */
@NullMarked
package io.mlog.systemtests.restore;

import org.jspecify.annotations.NullMarked;
