/** Builds closed logs from kept segments and from data that was set aside. */
@NullMarked
package io.mlog.storage.undelete;

import org.jspecify.annotations.NullMarked;
