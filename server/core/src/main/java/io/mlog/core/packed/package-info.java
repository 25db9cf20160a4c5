/**
 * A hash table that stores its entries as bytes, for state of which clients can create millions of
 * entries. Used by {@code core.producer} and {@code core.transaction}.
 */
@NullMarked
package io.mlog.core.packed;

import org.jspecify.annotations.NullMarked;
