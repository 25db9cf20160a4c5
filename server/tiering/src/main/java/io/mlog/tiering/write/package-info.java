/** Uploads and retention, which the leader of each partition carries out. */
@NullMarked
package io.mlog.tiering.write;

import org.jspecify.annotations.NullMarked;
