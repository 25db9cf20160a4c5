/**
 * Runs the balancer on the controller, and reports this broker's disk to it. The decisions are in
 * {@link io.mlog.core.metadata.balance}.
 */
@NullMarked
package io.mlog.broker.balance;

import org.jspecify.annotations.NullMarked;
