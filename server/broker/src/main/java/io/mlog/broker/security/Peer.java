package io.mlog.broker.security;

import java.util.Optional;

/**
 * What a connection tells of its other end before any request.
 *
 * @param host its IP address
 * @param listener through which it came, see {@link io.mlog.services.cluster.AdvertisedAddresses}
 */
public record Peer(String host, String listener, boolean tls, Optional<Certificate> certificate) {
    /**
     * A certificate that a trusted CA has signed.
     *
     * @param subject as in RFC 2253
     * @param forClients false for a certificate that is valid only for servers
     */
    public record Certificate(String subject, boolean forClients) {}
}
