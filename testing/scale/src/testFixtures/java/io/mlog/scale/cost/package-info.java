/** Measures the wall time, CPU time and broker starts of each test class. */
@NullMarked
package io.mlog.scale.cost;

import org.jspecify.annotations.NullMarked;
