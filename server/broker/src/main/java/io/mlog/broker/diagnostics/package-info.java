/** A broker's part of a support bundle. */
@NullMarked
package io.mlog.broker.diagnostics;

import org.jspecify.annotations.NullMarked;
