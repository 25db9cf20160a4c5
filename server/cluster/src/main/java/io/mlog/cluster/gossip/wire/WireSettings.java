package io.mlog.cluster.gossip.wire;

import io.mlog.cluster.net.Sealing;
import io.mlog.model.HostPort;

/**
 * The settings of the wire.
 *
 * @param advertised address at which others reach this node
 */
public record WireSettings(HostPort advertised, Sealing sealing) {}
