package io.mlog.model;

import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A host and port.
 *
 * @param host a host name or an IP address, without brackets
 * @param port 0 to 65535; 0 is used only to request a free port
 */
public record HostPort(String host, int port) {
    /** Schemes of a connection without encryption or login. */
    private static final Set<String> PLAIN = Set.of("plaintext", "tcp", "http", "kafka", "mlog");

    private static final Pattern HOST =
            Pattern.compile("[^\\s:/,'\"@\\[\\]]+|[0-9a-fA-F.]*(:[0-9a-fA-F.]*){2,}(%\\w+)?");

    public HostPort {
        Objects.requireNonNull(host);
        if (host.isEmpty() || port < 0 || port > 65535) {
            throw new IllegalArgumentException(
                    "invalid address with host '"
                            + host
                            + "' and port "
                            + port
                            + ": the host must not be empty and the port must be between 0 and 65535");
        }
    }

    /**
     * Reads {@code HOST:PORT} or {@code [IPV6]:PORT}.
     *
     * @throws IllegalArgumentException with the text and the expected form
     */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException("'" + text + "' is not HOST:PORT");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        try {
            return new HostPort(host, Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not HOST:PORT", e);
        }
    }

    /**
     * Parses an address entered by a user. Accepts the forms of {@link #parse}, optionally with a
     * scheme such as {@code PLAINTEXT://} and a trailing slash.
     *
     * @throws IllegalArgumentException with the text, the cause and the expected form
     */
    public static HostPort typed(String text) {
        String address = text.strip();
        int scheme = address.indexOf("://");
        if (scheme >= 0) {
            String bare = address.substring(scheme + 3);
            if (!PLAIN.contains(address.substring(0, scheme).toLowerCase(Locale.ROOT))) {
                throw new IllegalArgumentException(
                        "'%s' has the scheme %s, but TLS and authentication are configured with separate settings: use %s"
                                .formatted(text, address.substring(0, scheme), bare));
            }
            address = bare.endsWith("/") ? bare.substring(0, bare.length() - 1) : bare;
        }
        HostPort parsed = parse(address);
        if (!HOST.matcher(parsed.host).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not HOST:PORT");
        }
        return parsed;
    }

    /** Whether the host is a wildcard address, which can be listened on but not connected to. */
    public static boolean isEveryAddress(String host) {
        return host.equals("0.0.0.0") || host.matches("[0:]*::[0:]*|0(:0){7}");
    }

    /** Linking a record's generated methods would take 4 % of a short command's CPU time. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HostPort that && port == that.port && host.equals(that.host);
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
