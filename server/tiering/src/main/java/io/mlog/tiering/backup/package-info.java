/** The controller's work in the remote store: backups of the metadata, and garbage collection. */
@NullMarked
package io.mlog.tiering.backup;

import org.jspecify.annotations.NullMarked;
