/**
 * Answers the questions of operators from the partitions that this broker leads: record search,
 * consumer lag, write volume, topic sizes and findings. The work blocks on the disk, so it runs on
 * the threads of {@link Inspections}. Uses the records of {@code io.mlog.protocol} as values, but
 * neither JSON nor sockets.
 */
@NullMarked
package io.mlog.inspection;

import org.jspecify.annotations.NullMarked;
