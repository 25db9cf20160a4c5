/** Acquiring and acknowledging the records of share groups. */
@NullMarked
package io.mlog.services.shares;

import org.jspecify.annotations.NullMarked;
