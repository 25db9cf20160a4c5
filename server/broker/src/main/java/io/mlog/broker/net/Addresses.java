package io.mlog.broker.net;

import io.mlog.model.HostPort;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Converts socket addresses to {@link HostPort}. */
final class Addresses {
    private Addresses() {}

    /** The numeric address; {@code 0.0.0.0:0} for a closed socket. */
    static HostPort of(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? new HostPort(inet.getAddress().getHostAddress(), inet.getPort())
                : new HostPort("0.0.0.0", 0);
    }
}
