/** The state of a group or a transaction, combined from the responses of several brokers. */
@NullMarked
package io.mlog.client.why;

import org.jspecify.annotations.NullMarked;
