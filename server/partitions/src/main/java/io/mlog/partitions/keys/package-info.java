/**
 * The key index of a replica (decision 57). An entry is the hash of a key or an ID, with an offset.
 * Runs on disk have the entries of older records, and a leader keeps those of the last records in
 * memory. An entry is only a hint: every result is read from the log.
 */
@NullMarked
package io.mlog.partitions.keys;

import org.jspecify.annotations.NullMarked;
