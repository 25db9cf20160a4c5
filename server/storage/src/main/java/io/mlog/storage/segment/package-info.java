/** One segment of a log: its batches, its two indexes, and searches in them. */
@NullMarked
package io.mlog.storage.segment;

import org.jspecify.annotations.NullMarked;
