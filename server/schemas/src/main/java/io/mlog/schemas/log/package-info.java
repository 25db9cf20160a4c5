/**
 * Reads and writes the registry's topic, through a port that the broker implements. Only the
 * registry's other packages import it.
 */
@NullMarked
package io.mlog.schemas.log;

import org.jspecify.annotations.NullMarked;
