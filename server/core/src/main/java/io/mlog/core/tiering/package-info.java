/**
 * The rules of tiered storage: when to upload, what retention removes, and which objects are
 * garbage.
 */
@NullMarked
package io.mlog.core.tiering;

import org.jspecify.annotations.NullMarked;
