/** Work queues as operators use them. */
@NullMarked
package io.mlog.systemtests.queues;

import org.jspecify.annotations.NullMarked;
