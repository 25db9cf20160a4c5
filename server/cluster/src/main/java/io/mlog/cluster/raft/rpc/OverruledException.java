package io.mlog.cluster.raft.rpc;

import java.io.IOException;

/**
 * The leader's log contradicts entries that this node has committed. That happens only if a voter
 * forgot them, and no running voter could know.
 */
public final class OverruledException extends IOException {
    private static final long serialVersionUID = 1L;

    OverruledException(long committedIndex) {
        super(
                "the controller's metadata log contradicts changes up to entry %d that this broker had committed, because a voter has forgotten them: start this broker again, which keeps its data and reports what was overruled"
                        .formatted(committedIndex));
    }
}
