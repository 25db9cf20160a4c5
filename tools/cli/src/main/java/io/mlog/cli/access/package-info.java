/** The commands {@code mlog user}, {@code mlog acl} and {@code mlog quota}. */
@NullMarked
package io.mlog.cli.access;

import org.jspecify.annotations.NullMarked;
