package io.mlog.broker.http;

import io.mlog.broker.config.BrokerConfig;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/**
 * The names by which browsers may reach this broker. A foreign page can make its own name lead here
 * (DNS rebinding), and is then told by that name. Immutable.
 */
final class HostNames {
    private final Set<String> names = new HashSet<>(Set.of("localhost"));
    private final boolean loopback;

    HostNames(BrokerConfig config) {
        String bound = config.network().clientAddress().host();
        names.add(normal(bound));
        config.node().advertisedHost().ifPresent(host -> names.add(normal(host)));
        config.network()
                .advertisedClientAddress()
                .ifPresent(address -> names.add(normal(address.host())));
        config.security().httpHosts().forEach(host -> names.add(normal(host)));
        InetAddress address = new InetSocketAddress(bound, 0).getAddress();
        loopback = address != null && address.isLoopbackAddress();
    }

    /** Whether only this machine reaches the port. */
    boolean listensOnLoopback() {
        return loopback;
    }

    /** Whether a header Host names this broker, with whatever port. */
    boolean isOwn(String header) {
        String name = normal(header.replaceFirst(":\\d*$", ""));
        return names.contains(name)
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name);
    }

    private static String normal(String name) {
        return name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }
}
