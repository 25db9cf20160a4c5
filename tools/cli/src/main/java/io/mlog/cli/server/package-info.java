/**
 * {@code mlog server}: reads the settings, sets up logging, starts the broker, prints how to use
 * it, and stops it cleanly. Only the command line imports it.
 */
@NullMarked
package io.mlog.cli.server;

import org.jspecify.annotations.NullMarked;
