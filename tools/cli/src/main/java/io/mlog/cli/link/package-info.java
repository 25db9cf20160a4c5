/** The commands about links to other clusters. */
@NullMarked
package io.mlog.cli.link;

import org.jspecify.annotations.NullMarked;
