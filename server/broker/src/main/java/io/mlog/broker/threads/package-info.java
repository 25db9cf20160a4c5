/** The timers and thread pools that the parts of a broker start. */
@NullMarked
package io.mlog.broker.threads;

import org.jspecify.annotations.NullMarked;
