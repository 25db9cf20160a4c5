/** The broker's memory budget, and the ways to draw on it. */
@NullMarked
package io.mlog.services.memory;

import org.jspecify.annotations.NullMarked;
