/**
 * Files as the log needs them, real or faked, with a checksum where they are small; the space of a
 * disk and its sync. Also the type for damage found in files.
 */
@NullMarked
package io.mlog.storage.file;

import org.jspecify.annotations.NullMarked;
