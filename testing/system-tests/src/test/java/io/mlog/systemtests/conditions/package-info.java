/** Conditional appends and deduplication, with real clients. */
@NullMarked
package io.mlog.systemtests.conditions;

import org.jspecify.annotations.NullMarked;
