/** Copies the source's batches into the partitions that this broker leads. */
@NullMarked
package io.mlog.links.copy;

import org.jspecify.annotations.NullMarked;
