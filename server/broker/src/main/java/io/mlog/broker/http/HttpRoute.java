package io.mlog.broker.http;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a path leads to, and by which methods. */
enum HttpRoute {
    HEALTH("/health", "GET", "HEAD"),
    READY("/ready", "GET", "HEAD"),
    CAUGHT_UP("/caught-up", "GET", "HEAD"),
    SAFE_TO_STOP("/safe-to-stop", "GET", "HEAD"),
    METRICS("/metrics", "GET", "HEAD"),
    STATUS("/status", "GET", "HEAD"),
    LOGIN("/login", "GET", "HEAD", "POST"),
    LOGOUT("/logout", "POST"),
    /** The console's pages and files. */
    PAGE("/", "GET", "HEAD"),
    /** What the console's pages ask for. */
    API("/api/", "GET", "HEAD", "POST");

    private static final Pattern PAGES = Pattern.compile("/(topics|groups|brokers|console)(/.*)?");

    final String path;

    /** As the header Allow has them. */
    final String methods;

    HttpRoute(String path, String... methods) {
        this.path = path;
        this.methods = String.join(", ", methods);
    }

    static Optional<HttpRoute> of(String path) {
        if (path.startsWith(API.path)) {
            return Optional.of(API);
        }
        return PAGES.matcher(path).matches()
                ? Optional.of(PAGE)
                : Stream.of(values()).filter(route -> route.path.equals(path)).findFirst();
    }

    /** Whether anybody may ask, also without TLS: the response names nothing. */
    boolean isProbe() {
        return this == HEALTH || this == READY || this == CAUGHT_UP;
    }

    boolean takes(String method) {
        return List.of(methods.split(", ", -1)).contains(method);
    }

    /**
     * Whether it is for programs that watch the broker, under whatever name their network has for
     * it.
     */
    boolean isWatched() {
        return this == SAFE_TO_STOP || this == METRICS;
    }
}
