package io.mlog.cluster.gossip;

import io.mlog.cluster.net.Sealing;
import io.mlog.core.membership.Member;
import io.mlog.model.HostPort;
import java.util.List;

/**
 * The settings of a node's gossip.
 *
 * @param self first description of this node; other nodes reach it at its gossip address
 * @param peers gossip addresses of nodes to join through; the node's own address is ignored
 */
public record GossipSettings(
        Member self, List<HostPort> peers, Sealing sealing, GossipTiming timing) {
    public GossipSettings {
        peers = List.copyOf(peers);

        var _ = TagsCodec.encode(self);
    }
}
