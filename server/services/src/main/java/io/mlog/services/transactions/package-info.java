/** The requests to the transaction coordinator, and its markers. */
@NullMarked
package io.mlog.services.transactions;

import org.jspecify.annotations.NullMarked;
