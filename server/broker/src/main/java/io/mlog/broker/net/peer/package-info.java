/** The connections that this broker opens to other brokers. */
@NullMarked
package io.mlog.broker.net.peer;

import org.jspecify.annotations.NullMarked;
