/** Writes records to dead-letter topics (KIP-1191). Imported only inside this module. */
@NullMarked
package io.mlog.shares.deadletter;

import org.jspecify.annotations.NullMarked;
