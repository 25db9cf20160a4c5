/**
 * Transactions beyond a single log: the coordinator that runs {@code core.transaction} on the
 * partitions of {@code __transaction_state}, and the ways of questions and markers between brokers.
 * It has no thread of its own but a timer's, so the simulation runs it. Imported by the broker's
 * wiring.
 */
@NullMarked
package io.mlog.transactions;

import org.jspecify.annotations.NullMarked;
