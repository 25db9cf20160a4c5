/**
 * The write-ahead journal of a data directory, which makes the appends of many logs durable with
 * one fsync (decision 36). It has no threads: its callers run the rounds and the checkpoints.
 */
@NullMarked
package io.mlog.storage.journal;

import org.jspecify.annotations.NullMarked;
