/** Connects the key indexes of the replicas to the broker (decision 57). */
@NullMarked
package io.mlog.broker.keys;

import org.jspecify.annotations.NullMarked;
