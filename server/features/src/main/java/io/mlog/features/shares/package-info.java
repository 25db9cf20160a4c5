/** Connects share groups to the broker. Imported only by {@code io.mlog.broker}. */
@NullMarked
package io.mlog.features.shares;

import org.jspecify.annotations.NullMarked;
