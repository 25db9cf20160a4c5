/**
 * The checks of {@code mlog verify} and the output of {@code mlog dump}, for a data directory or a
 * file. Nothing here changes a file.
 */
@NullMarked
package io.mlog.storage.inspect;

import org.jspecify.annotations.NullMarked;
