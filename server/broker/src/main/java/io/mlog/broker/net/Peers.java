package io.mlog.broker.net;

import io.mlog.broker.net.tls.ClientCertificateTrust;
import io.mlog.broker.security.Peer;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Reads from a connection who is at its other end. On its event loop, once it has sent a request.
 */
public final class Peers {
    static final AttributeKey<String> LISTENER = AttributeKey.valueOf("mlog-listener");

    private Peers() {}

    /** The other end of the channel. */
    public static Peer of(Channel channel) {
        String host = Addresses.of(channel.remoteAddress()).host();
        return channel.pipeline().get(TlsStream.ENGINE) instanceof SslHandler tls
                ? new Peer(host, listener(channel), true, certificate(tls))
                : new Peer(host, listener(channel), false, Optional.empty());
    }

    /** Counts the channel for that principal. Returns the reason if the caller must close it. */
    public static Optional<String> countFor(Channel channel, String principal) {
        Connection connection = channel.pipeline().get(Connection.class);
        return connection == null ? Optional.empty() : connection.countFor(principal);
    }

    /** The listener that has accepted the channel. */
    static String listener(Channel channel) {
        return Objects.requireNonNullElse(
                channel.attr(LISTENER).get(), AdvertisedAddresses.CLIENT_PORT);
    }

    private static Optional<Peer.Certificate> certificate(SslHandler tls) {
        try {
            X509Certificate leaf =
                    (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
            return Optional.of(
                    new Peer.Certificate(
                            leaf.getSubjectX500Principal().getName(),
                            ClientCertificateTrust.isForClients(leaf)));
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }
}
