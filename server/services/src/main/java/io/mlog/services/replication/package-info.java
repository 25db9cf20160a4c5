/** The messages between a follower and its leader. */
@NullMarked
package io.mlog.services.replication;

import org.jspecify.annotations.NullMarked;
