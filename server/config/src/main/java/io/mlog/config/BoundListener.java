package io.mlog.config;

import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;

/**
 * A port on which a running broker serves clients.
 *
 * @param name of a named listener, or a constant of {@link AdvertisedAddresses}
 */
public record BoundListener(
        String name, HostPort address, HostPort advertised, ListenerProtocol protocol) {
    public boolean isGossipPort() {
        return name.equals(AdvertisedAddresses.GOSSIP_PORT);
    }

    public boolean isClientPort() {
        return name.equals(AdvertisedAddresses.CLIENT_PORT);
    }
}
