package io.mlog.core.membership;

import io.mlog.model.HostPort;

/**
 * Another cluster whose gossip has reached this node.
 *
 * @param sender gossip address of the node that sent it
 * @param authenticated whether it was encrypted with a cluster key of this node
 */
public record OtherCluster(String clusterId, HostPort sender, boolean authenticated) {}
