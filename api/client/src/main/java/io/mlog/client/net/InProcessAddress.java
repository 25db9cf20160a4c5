package io.mlog.client.net;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Predicate;

/**
 * A port of a broker in this process, which a client reaches through an {@link InProcessChannel}.
 *
 * @hidden For mlog's own modules.
 */
public final class InProcessAddress extends SocketAddress {
    private static final long serialVersionUID = 1;

    final InetSocketAddress port;
    final transient Predicate<Channel> acceptor;

    /**
     * @param port the address that the broker's end reports as its own. The client has its host.
     * @param acceptor registers the broker's end with an event loop, or returns false if the port
     *     is closed. It is called on the client's event loop.
     */
    public InProcessAddress(InetSocketAddress port, Predicate<Channel> acceptor) {
        this.port = port;
        this.acceptor = acceptor;
    }

    @Override
    public String toString() {
        return port + " in this process";
    }
}
