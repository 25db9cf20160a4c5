/** What features use to send requests to other brokers. {@code broker.net} implements it. */
@NullMarked
package io.mlog.features.client;

import org.jspecify.annotations.NullMarked;
