/**
 * The coordinator of transactions: what it answers, and what it writes to {@code
 * __transaction_state}. Begin with {@link io.mlog.core.transaction.TransactionMachine}. Imports
 * model only; no I/O, threads, clocks or randomness.
 */
@NullMarked
package io.mlog.core.transaction;

import org.jspecify.annotations.NullMarked;
