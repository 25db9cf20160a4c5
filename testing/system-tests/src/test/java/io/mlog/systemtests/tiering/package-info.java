/** Tiered storage with real brokers: reading, deleting, and faults of brokers and of the store. */
@NullMarked
package io.mlog.systemtests.tiering;

import org.jspecify.annotations.NullMarked;
