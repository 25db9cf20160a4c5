/**
 * The common parts of all commands, such as the output of failures, versions and times. Imported by
 * all of cli.
 */
@NullMarked
package io.mlog.cli.terminal;

import org.jspecify.annotations.NullMarked;
