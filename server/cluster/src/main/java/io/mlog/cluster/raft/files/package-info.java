/**
 * Reads and checks the files that Ratis keeps: Ratis does not notice every damage, and cannot show
 * the directory of a stopped node.
 */
@NullMarked
package io.mlog.cluster.raft.files;

import org.jspecify.annotations.NullMarked;
