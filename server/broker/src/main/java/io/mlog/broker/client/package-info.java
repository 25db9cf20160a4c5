/** What features use to send requests to other brokers. {@code broker.net} implements it. */
@NullMarked
package io.mlog.broker.client;

import org.jspecify.annotations.NullMarked;
