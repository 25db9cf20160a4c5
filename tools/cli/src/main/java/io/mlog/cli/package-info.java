/**
 * The command line: turns its arguments into calls of the client or a running broker, and the
 * result into one line and an exit code. No module imports it.
 */
@NullMarked
package io.mlog.cli;

import org.jspecify.annotations.NullMarked;
