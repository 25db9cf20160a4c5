/**
 * The measurements of the last hour and day, which the console draws. Only the broker's wiring
 * imports this package.
 */
@NullMarked
package io.mlog.broker.history;

import org.jspecify.annotations.NullMarked;
