package io.mlog.broker.net;

import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * An address to listen on.
 *
 * @param address port 0 takes a free one
 * @param listener the name of a named listener, or a constant of {@link AdvertisedAddresses}
 * @param gossip present if gossip arrives at this address too
 */
public record ListenAddress(HostPort address, String listener, Optional<GossipPort> gossip) {
    /** The client port, without gossip. */
    public ListenAddress(HostPort address) {
        this(address, AdvertisedAddresses.CLIENT_PORT, Optional.empty());
    }

    InetSocketAddress toSocketAddress() throws BindException {
        InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved()) {
            throw new BindException(
                    "%s: unknown host; use a host name or address of this machine"
                            .formatted(isNamed() ? subject() : "--bind-addr " + address));
        }
        return resolved;
    }

    /** The error for an operator whose port is not available. */
    BindException refused(Throwable cause) {
        BindException refused =
                new BindException(
                        "%s: cannot listen on %s (%s); stop the process that uses the port, or choose another port with %s"
                                .formatted(subject(), address, why(cause), remedy()));
        refused.initCause(cause);
        return refused;
    }

    private boolean isNamed() {
        return !listener.equals(AdvertisedAddresses.CLIENT_PORT)
                && !listener.equals(AdvertisedAddresses.GOSSIP_PORT);
    }

    private String subject() {
        return switch (listener) {
            case AdvertisedAddresses.CLIENT_PORT -> "--rpc-port " + address.port();
            case AdvertisedAddresses.GOSSIP_PORT -> "--bind-addr " + address;
            default -> "the listener " + listener + "://" + address;
        };
    }

    private String remedy() {
        return switch (listener) {
            case AdvertisedAddresses.CLIENT_PORT -> "'mlog server --rpc-port PORT'";
            case AdvertisedAddresses.GOSSIP_PORT -> "--bind-addr " + address.host() + ":PORT";
            default -> "the setting listeners";
        };
    }

    private static String why(Throwable cause) {
        String message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }
}
