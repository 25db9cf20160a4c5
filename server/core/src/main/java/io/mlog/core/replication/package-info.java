/**
 * Decides which records a partition may expose and which requests it may answer, without I/O,
 * threads or clocks. Imports model only.
 */
@NullMarked
package io.mlog.core.replication;

import org.jspecify.annotations.NullMarked;
