/** Assembles the frames of a connection within the memory budget. */
@NullMarked
package io.mlog.broker.net.frames;

import org.jspecify.annotations.NullMarked;
