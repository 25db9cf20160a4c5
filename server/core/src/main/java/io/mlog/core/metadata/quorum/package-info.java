/**
 * The keepers of the metadata log: voters, listeners and their leader, and the plan of the next
 * membership change.
 */
@NullMarked
package io.mlog.core.metadata.quorum;

import org.jspecify.annotations.NullMarked;
