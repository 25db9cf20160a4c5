package io.mlog.services.cluster;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.HostPort;
import java.util.Objects;

/**
 * The address that a client is told for each broker. It depends on the listener through which the
 * client came: a named listener, {@link #GOSSIP_PORT} or {@link #CLIENT_PORT}.
 *
 * <p>A broker registers the port for clients of the gossip port. The addresses of named listeners
 * are configs of the broker, such as {@code advertised.listener.OUTSIDE}.
 */
public final class AdvertisedAddresses {
    /** Named listeners have upper-case names, so these two cannot collide with them. */
    public static final String CLIENT_PORT = "rpc-port";

    public static final String GOSSIP_PORT = "bind-addr";

    /** The beginning of the config that has a named listener's address. */
    public static final String CONFIG_PREFIX = "advertised.listener.";

    private AdvertisedAddresses() {}

    /** The address of another broker; that of its client port if it lacks the listener. */
    public static HostPort of(BrokerImage broker, String listener, MetadataImage image) {
        HostPort clientPort =
                Objects.requireNonNullElse(broker.clientAddress(), broker.rpcAddress());
        if (listener.equals(CLIENT_PORT)) {
            return clientPort;
        }

        if (listener.equals(GOSSIP_PORT)) {
            return broker.gossipPort() > 0
                    ? new HostPort(broker.rpcAddress().host(), broker.gossipPort())
                    : clientPort;
        }
        String named = image.configs(ConfigOwner.broker(broker.id())).get(CONFIG_PREFIX + listener);
        return named == null ? clientPort : HostPort.parse(named);
    }
}
