/**
 * Compaction: rewrites closed segments with only the last record of each key. Uses the log through
 * an interface.
 */
@NullMarked
package io.mlog.storage.compaction;

import org.jspecify.annotations.NullMarked;
