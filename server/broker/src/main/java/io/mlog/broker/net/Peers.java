package io.mlog.broker.net;

import io.mlog.broker.security.Peer;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Reads from a connection who is at its other end. On its event loop, once it has sent a request.
 */
public final class Peers {
    private Peers() {}

    /** The other end of the channel. */
    public static Peer of(Channel channel) {
        String host = Addresses.of(channel.remoteAddress()).host();
        return channel.pipeline().get(TlsStream.ENGINE) instanceof SslHandler tls
                ? new Peer(host, true, subject(tls))
                : new Peer(host, false, Optional.empty());
    }

    private static Optional<String> subject(SslHandler tls) {
        try {
            return Optional.of(tls.engine().getSession().getPeerPrincipal().getName())
                    .filter(name -> !name.isEmpty());
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }
}
