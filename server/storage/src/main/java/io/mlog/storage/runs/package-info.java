/**
 * Runs: immutable sorted files that map a 64-bit sort key to offsets of a log (decision 57). This
 * package does not know what the sort keys mean.
 */
@NullMarked
package io.mlog.storage.runs;

import org.jspecify.annotations.NullMarked;
