/**
 * The console: the files of its pages and the answers that they ask for. A client of the brokers,
 * so that it can do nothing which a script of the same user could not. Only the command line
 * imports it.
 */
@NullMarked
package io.mlog.console;

import org.jspecify.annotations.NullMarked;
