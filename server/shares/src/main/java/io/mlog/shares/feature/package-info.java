/** Connects share groups to the broker. Imported only by {@code io.mlog.broker}. */
@NullMarked
package io.mlog.shares.feature;

import org.jspecify.annotations.NullMarked;
