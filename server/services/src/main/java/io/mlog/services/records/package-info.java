/** Producing, fetching and looking up offsets. */
@NullMarked
package io.mlog.services.records;

import org.jspecify.annotations.NullMarked;
