/** The command {@code mlog top}. */
@NullMarked
package io.mlog.cli.top;

import org.jspecify.annotations.NullMarked;
