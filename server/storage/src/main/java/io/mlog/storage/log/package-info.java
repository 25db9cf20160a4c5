/** The open log of one partition: appends, reads, flushes, retention and truncation. */
@NullMarked
package io.mlog.storage.log;

import org.jspecify.annotations.NullMarked;
