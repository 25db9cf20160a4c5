/** The commands for work queues. */
@NullMarked
package io.mlog.cli.queue;

import org.jspecify.annotations.NullMarked;
