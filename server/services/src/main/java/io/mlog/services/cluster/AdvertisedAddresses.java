package io.mlog.services.cluster;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.HostPort;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address that a client is told for each broker. It depends on the listener through which the
 * client came: a named listener, {@link #GOSSIP_PORT} or {@link #CLIENT_PORT}.
 *
 * <p>Brokers publish their addresses in places that earlier releases store unchanged, so no new
 * metadata version is needed. The port for clients of the gossip port is a build identifier of the
 * broker's version, as in {@code 0.2.0+level8.port9092}. The addresses of named listeners are
 * configs of the broker, such as {@code advertised.listener.OUTSIDE}.
 */
public final class AdvertisedAddresses {
    /** Named listeners have upper-case names, so these two cannot collide with them. */
    public static final String CLIENT_PORT = "rpc-port";

    public static final String GOSSIP_PORT = "bind-addr";

    /** The beginning of the config that has a named listener's address. */
    public static final String CONFIG_PREFIX = "advertised.listener.";

    private static final Pattern PORT = Pattern.compile("\\.port(\\d{1,5})(?=\\.budget|$)");

    private AdvertisedAddresses() {}

    /**
     * The version text with the port for clients of the gossip port.
     *
     * @param port 0 if those clients get the address of the client port
     */
    public static String appendTo(String version, int port) {
        return version + ".port" + port;
    }

    public static String withoutPort(String version) {
        return PORT.matcher(version).replaceFirst("");
    }

    /** The address of another broker; that of its client port if it lacks the listener. */
    public static HostPort of(BrokerImage broker, String listener, MetadataImage image) {
        HostPort clientPort =
                Objects.requireNonNullElse(broker.clientAddress(), broker.rpcAddress());
        if (listener.equals(CLIENT_PORT)) {
            return clientPort;
        }
        Matcher port = PORT.matcher(broker.version());
        if (!port.find()) {
            return clientPort;
        }
        if (listener.equals(GOSSIP_PORT)) {
            int number = Integer.parseInt(port.group(1));
            return number == 0 ? clientPort : new HostPort(broker.rpcAddress().host(), number);
        }
        String named = image.configs(ConfigOwner.broker(broker.id())).get(CONFIG_PREFIX + listener);
        return named == null ? clientPort : HostPort.parse(named);
    }
}
