/** The commands about transactions. */
@NullMarked
package io.mlog.cli.transaction;

import org.jspecify.annotations.NullMarked;
