/** Executors, timers, retries and throttles. */
@NullMarked
package io.mlog.services.runtime;

import org.jspecify.annotations.NullMarked;
