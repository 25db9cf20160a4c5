package io.mlog.cluster.gossip.wire;

import io.mlog.model.HostPort;

/**
 * A packet with its sender.
 *
 * @param clusterId the sender's cluster, empty while it does not know it
 * @param sender address for answers, which use another connection
 * @param correlation id of the question that it belongs to, empty for none
 */
public record GossipMessage(String clusterId, HostPort sender, String correlation, Packet packet) {}
