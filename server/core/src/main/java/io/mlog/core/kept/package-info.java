/** Decides what comes back of deleted records, and when kept records are given up. */
@NullMarked
package io.mlog.core.kept;

import org.jspecify.annotations.NullMarked;
