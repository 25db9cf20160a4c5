package io.mlog.client;

import io.mlog.model.HostPort;
import io.netty.util.NetUtil;

/** Parses a broker address in which the port is optional. */
final class BootstrapAddress {
    static final int DEFAULT_PORT = 9094;

    private BootstrapAddress() {}

    /** Accepts what {@link HostPort#typed} accepts, and the same forms without a port. */
    static HostPort parse(String text) {
        String address = text.strip();
        int separator = address.indexOf("://");
        String scheme = separator < 0 ? "" : address.substring(0, separator + 3);
        String host =
                separator < 0 ? address : address.substring(scheme.length()).replaceFirst("/$", "");
        // A number on its own is a port without a host, which Java would resolve as an IP address.
        if (host.matches("(?!\\d+$)[\\w.-]+|\\[.+]")) {
            return HostPort.typed(scheme + host + ":" + DEFAULT_PORT);
        }
        return HostPort.typed(
                isIpv6WithoutPort(host) ? scheme + "[" + host + "]:" + DEFAULT_PORT : text);
    }

    /** An ambiguous text such as {@code ::1:9094} is an address followed by a port. */
    private static boolean isIpv6WithoutPort(String text) {
        return text.indexOf(':') != text.lastIndexOf(':')
                && !text.startsWith("[")
                && NetUtil.isValidIpV6Address(text)
                && !(text.matches(".*:\\d+")
                        && NetUtil.isValidIpV6Address(text.substring(0, text.lastIndexOf(':'))));
    }
}
