/** The commands that work on a remote store directly, without a broker. */
@NullMarked
package io.mlog.cli.remote;

import org.jspecify.annotations.NullMarked;
