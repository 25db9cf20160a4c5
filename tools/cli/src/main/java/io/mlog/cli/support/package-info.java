/** The command {@code mlog support-bundle}. */
@NullMarked
package io.mlog.cli.support;

import org.jspecify.annotations.NullMarked;
