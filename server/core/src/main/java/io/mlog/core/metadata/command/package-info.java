/** Commands to the metadata, their results, and the log that carries them. */
@NullMarked
package io.mlog.core.metadata.command;

import org.jspecify.annotations.NullMarked;
