/** Checks that span the broker's features or the cluster's brokers. Imported by the wiring. */
@NullMarked
package io.mlog.broker.findings;

import org.jspecify.annotations.NullMarked;
