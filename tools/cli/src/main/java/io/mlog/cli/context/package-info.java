/** The commands that name clusters and select one. */
@NullMarked
package io.mlog.cli.context;

import org.jspecify.annotations.NullMarked;
