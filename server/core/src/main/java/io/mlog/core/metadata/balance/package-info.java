/**
 * Plans reassignments: {@link io.mlog.core.metadata.balance.BalancePlanner} decides what to move,
 * and {@link io.mlog.core.metadata.balance.BalanceSchedule} decides when. Plans are not replicated,
 * so this package may change without a new metadata version.
 */
@NullMarked
package io.mlog.core.metadata.balance;

import org.jspecify.annotations.NullMarked;
