/** Share groups (KIP-932) on one broker. Imported only by the broker. */
@NullMarked
package io.mlog.shares;

import org.jspecify.annotations.NullMarked;
