/** Reads of remote records through a bounded cache on the local disk. */
@NullMarked
package io.mlog.tiering.read;

import org.jspecify.annotations.NullMarked;
