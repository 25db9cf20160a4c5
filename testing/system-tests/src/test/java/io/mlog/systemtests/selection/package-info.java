/**
 * Selects the system tests that CI runs within its budget. {@code scripts/select-tests} runs these
 * classes from their sources, so only their tests may use a library.
 */
@NullMarked
package io.mlog.systemtests.selection;

import org.jspecify.annotations.NullMarked;
