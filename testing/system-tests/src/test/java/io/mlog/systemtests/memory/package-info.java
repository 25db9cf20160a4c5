/** Brokers with a small heap, under loads that would fill it. */
@NullMarked
package io.mlog.systemtests.memory;

import org.jspecify.annotations.NullMarked;
