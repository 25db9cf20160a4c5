/**
 * Decides which log is compacted when and how fast, and counts the results. Imports the partitions,
 * the storage module and metrics; the storage module does the compaction itself.
 */
@NullMarked
package io.mlog.partitions.compaction;

import org.jspecify.annotations.NullMarked;
