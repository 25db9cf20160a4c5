/** Transactions of Kafka's Java client on real brokers that die, move and run full. */
@NullMarked
package io.mlog.systemtests.transactions;

import org.jspecify.annotations.NullMarked;
