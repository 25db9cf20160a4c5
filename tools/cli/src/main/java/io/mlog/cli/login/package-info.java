/** The commands that get, renew and show the token of a context. */
@NullMarked
package io.mlog.cli.login;

import org.jspecify.annotations.NullMarked;
