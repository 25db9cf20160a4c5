package io.mlog.broker.life;

import io.mlog.core.metadata.image.MetadataLevel;

/**
 * Whether the cluster may have nodes whose Raft is in clear though they have the key, as it is with
 * builds before {@link MetadataLevel#SECURITY}. Any thread.
 *
 * <p>The level of the image alone would not do: it is low at every start without a snapshot, and on
 * every node that joins. So there must be a sign of such a build that no stranger can give: a
 * snapshot on this node's disk, or gossip, which those builds seal.
 */
final class EarlierBuilds {
    private volatile boolean seen;
    private volatile boolean gone;

    /** The image with which the log was opened. */
    void stored(int level) {
        if (level > 0 && level < MetadataLevel.SECURITY) {
            seen = true;
        }
    }

    /** Gossip has told the version of a node. */
    void heard(String version) {
        if (MetadataLevel.knownTo(version) < MetadataLevel.SECURITY) {
            seen = true;
        }
    }

    /** Any image. */
    void applied(int level) {
        if (level >= MetadataLevel.SECURITY) {
            gone = true;
        }
    }

    boolean mayBeThere() {
        return seen && !gone;
    }
}
