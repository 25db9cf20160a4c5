/** Builds closed logs from held segments and from data that was set aside. */
@NullMarked
package io.mlog.storage.rescue;

import org.jspecify.annotations.NullMarked;
