/** {@code mlog completion}: the shell's help with typing. Only the command line imports it. */
@NullMarked
package io.mlog.cli.completion;

import org.jspecify.annotations.NullMarked;
