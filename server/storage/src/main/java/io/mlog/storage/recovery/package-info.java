/** Finds, truncates and repairs a log at a start, so that it can be used. */
@NullMarked
package io.mlog.storage.recovery;

import org.jspecify.annotations.NullMarked;
