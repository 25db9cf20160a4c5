/** Decides which time a broker may use to delete data by its age. */
@NullMarked
package io.mlog.core.clock;

import org.jspecify.annotations.NullMarked;
