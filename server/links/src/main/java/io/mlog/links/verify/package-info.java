/** Compares the records and group offsets of a link with its source. */
@NullMarked
package io.mlog.links.verify;

import org.jspecify.annotations.NullMarked;
