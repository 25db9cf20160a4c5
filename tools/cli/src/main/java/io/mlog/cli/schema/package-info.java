/** The commands about the schema registry. */
@NullMarked
package io.mlog.cli.schema;

import org.jspecify.annotations.NullMarked;
