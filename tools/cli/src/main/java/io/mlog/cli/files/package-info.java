/**
 * {@code mlog dump} and {@code mlog verify}: print the files of a data directory, and check them
 * for damage. Only the command line imports it.
 */
@NullMarked
package io.mlog.cli.files;

import org.jspecify.annotations.NullMarked;
