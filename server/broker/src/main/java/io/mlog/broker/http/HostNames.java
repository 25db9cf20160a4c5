package io.mlog.broker.http;

import io.mlog.config.BrokerConfig;
import io.mlog.config.Exposure;
import io.mlog.config.NamedListener;
import io.mlog.config.PublicUrl;
import io.mlog.model.HostPort;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names and origins by which browsers may reach this broker. A foreign page can make its own
 * name lead here (DNS rebinding), and is then told by that name. Immutable.
 */
final class HostNames {
    private static final List<String> PROXY_HEADERS =
            List.of(
                    "forwarded",
                    "via",
                    "x-forwarded-for",
                    "x-forwarded-host",
                    "x-forwarded-proto",
                    "x-real-ip");
    private static final Pattern PORT = Pattern.compile(":\\d*$");
    private static final Pattern FINAL_DOT = Pattern.compile("\\.$");
    private static final Pattern LOOPBACK =
            Pattern.compile("127(\\.\\d+){3}|\\[::1]|.+\\.localhost");

    private final Set<String> names = new HashSet<>(Set.of("localhost"));
    private final Set<String> localNames;
    private final List<PublicUrl> urls;
    private final boolean loopback;

    HostNames(BrokerConfig config) {
        List<HostPort> bound = new ArrayList<>(List.of(config.network().clientAddress()));
        for (NamedListener listener : config.network().listeners()) {
            bound.add(listener.address());
            if (!listener.advertised().host().isEmpty()) {
                names.add(normal(listener.advertised().host()));
            }
        }
        bound.forEach(address -> names.add(normal(address.host())));
        config.node().advertisedHost().ifPresent(host -> names.add(normal(host)));
        config.network()
                .advertisedClientAddress()
                .ifPresent(address -> names.add(normal(address.host())));
        localNames = Set.copyOf(names);
        config.security().httpHosts().forEach(host -> names.add(normal(host)));
        urls = config.security().httpUrls();
        urls.forEach(url -> names.add(normal(url.host())));
        loopback = bound.stream().allMatch(Exposure::isLoopback);
    }

    /** Whether only this machine reaches the ports. */
    boolean listensOnLoopback() {
        return loopback;
    }

    /**
     * Whether a proxy may have brought this request from another machine to a broker on loopback.
     * Some proxies add no header, so the setting {@code http-urls} counts for every request.
     *
     * @param listedOrigin whether {@code http-origins} lists the page that has sent the request
     */
    boolean isProxiedToLoopback(RequestHead head, boolean listedOrigin) {
        String origin = head.headers().get("origin", "");
        return loopback
                && (!urls.isEmpty()
                        || PROXY_HEADERS.stream().anyMatch(head.headers()::contains)
                        || !isLocal(head.host())
                        || !(origin.isEmpty()
                                || listedOrigin
                                || isLocal(origin.replaceFirst("^\\w+://", ""))));
    }

    private boolean isLocal(String hostAndPort) {
        String name = nameOf(hostAndPort);
        return localNames.contains(name) || LOOPBACK.matcher(name).matches();
    }

    private static String nameOf(String hostAndPort) {
        return normal(PORT.matcher(hostAndPort).replaceFirst(""));
    }

    /** Whether a header Host names this broker, with whatever port. */
    boolean isOwn(String header) {
        String name = nameOf(header);
        return names.contains(name)
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name);
    }

    /** The error message for a Host header that does not name this broker. */
    static String unknown(String header) {
        return "the Host header '%s' is not a known name of this broker: use its IP address, or add the name to the setting http-hosts"
                .formatted(header);
    }

    /**
     * Decides by headers that no page can forge. Browsers omit Sec-Fetch-Site over plain HTTP
     * beyond loopback, so the Origin header decides there.
     */
    boolean isFromOwnPage(RequestHead head) {
        String site = head.headers().get("sec-fetch-site");
        if (site != null) {
            return site.equals("same-origin");
        }
        String origin = PublicUrl.normalizedOrigin(head.headers().get("origin", ""));
        String scheme = head.usedHttps() ? "https://" : "http://";
        return Stream.concat(
                                Stream.of(head.host()),
                                head.forwarded("host").filter(this::isOwn).stream())
                        .anyMatch(host -> origin.equals(PublicUrl.normalizedOrigin(scheme + host)))
                || urls.stream().anyMatch(url -> url.origin().equals(origin));
    }

    boolean isFromForeignPage(RequestHead head) {
        return (head.headers().contains("origin")
                        || !head.headers().get("sec-fetch-site", "none").equals("none"))
                && !isFromOwnPage(head);
    }

    /** The one of {@code http-urls} that the request names, or else the first. */
    Optional<String> proxyUrl(RequestHead head) {
        String host = head.forwarded("host").orElse(head.host());
        return urls.stream()
                .filter(url ->
                        url.origin()
                                .equals(
                                        PublicUrl.normalizedOrigin(
                                                url.origin().split("//", 2)[0] + "//" + host)))
                .findFirst()
                .or(() -> urls.stream().findFirst())
                .map(url -> url.origin() + url.pathPrefix());
    }

    /** The path prefix of {@code http-urls} that a proxy has left in the path, if any. */
    Optional<String> prefixOf(String path) {
        return urls.stream()
                .map(PublicUrl::pathPrefix)
                .filter(prefix -> !prefix.isEmpty() && (path + "/").startsWith(prefix + "/"))
                .max(Comparator.comparingInt(String::length));
    }

    private static String normal(String name) {
        return FINAL_DOT.matcher(name.toLowerCase(Locale.ROOT)).replaceFirst("");
    }
}
