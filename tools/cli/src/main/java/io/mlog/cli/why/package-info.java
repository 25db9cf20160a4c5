/** The command {@code mlog why}. */
@NullMarked
package io.mlog.cli.why;

import org.jspecify.annotations.NullMarked;
