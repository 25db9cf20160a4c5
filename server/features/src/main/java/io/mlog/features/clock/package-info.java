/** Compares the clocks of the brokers, for deletions by age. */
@NullMarked
package io.mlog.features.clock;

import org.jspecify.annotations.NullMarked;
