package io.mlog.broker.security;

import java.util.Optional;

/**
 * What a connection tells of its other end before any request.
 *
 * @param host its IP address
 * @param subject of the certificate that it has shown, as in RFC 2253
 */
public record Peer(String host, boolean tls, Optional<String> subject) {}
