package io.mlog.broker.http;

import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.RequestUri;
import java.util.List;
import java.util.Set;

/**
 * The routes for browsers and monitoring. They accept session cookies, and return errors as text.
 */
enum Page implements HttpRoutes.Api {
    HEALTH("/health"),
    READY("/ready"),
    CAUGHT_UP("/caught-up"),
    SAFE_TO_STOP("/safe-to-stop"),
    METRICS("/metrics"),
    STATUS("/status"),
    LOGIN("/login"),
    /** Sends the browser to the identity provider. */
    SIGN_IN("/login/start"),
    /** Receives the browser from the identity provider. */
    SIGNED_IN("/login/callback"),
    LOGOUT("/logout"),
    /** The console's pages and files. */
    CONSOLE("/"),
    /** The requests of the console's pages. */
    CONSOLE_API("/api/"),
    /** Any path that no other route owns. */
    UNKNOWN("");

    private static final Set<String> CONSOLE_ROOTS =
            Set.of("topics", "groups", "brokers", "console");

    final String path;

    Page(String path) {
        this.path = path;
    }

    @Override
    public String label() {
        return "page";
    }

    @Override
    public boolean owns(String method, String requested) {
        return requested.equals(path)
                || (this == CONSOLE_API && requested.startsWith(path))
                || (this == CONSOLE && CONSOLE_ROOTS.contains(RequestUri.rootOf(requested)));
    }

    @Override
    public List<String> methods() {
        if (this == LOGOUT) {
            return List.of("POST");
        }
        return takesBody() ? List.of("GET", "HEAD", "POST") : List.of("GET", "HEAD");
    }

    @Override
    public boolean postOnlyReads(String requested) {
        return this == CONSOLE_API
                && Set.of("/api/search", "/api/follow").contains(new RequestUri(requested).path());
    }

    /** The decoded characters and their string. */
    @Override
    public int heapFactor() {
        return takesBody() ? 3 : 0;
    }

    private boolean takesBody() {
        return this == LOGIN || this == CONSOLE_API;
    }

    /** Whether the page is served without TLS and under any host name, because it names nothing. */
    boolean isProbe() {
        return this == HEALTH || this == READY || this == CAUGHT_UP;
    }

    /** Whether the page is for monitoring, which may know the broker under any host name. */
    boolean isMonitoring() {
        return this == SAFE_TO_STOP || this == METRICS;
    }

    /** Whether the page is served without authentication. */
    boolean isPublic() {
        return isProbe()
                || this == LOGIN
                || this == SIGN_IN
                || this == SIGNED_IN
                || this == LOGOUT
                || this == UNKNOWN;
    }

    /** True for an unknown path too, because a feature that has not started may own it. */
    boolean needsReadyBroker() {
        return this != HEALTH && this != METRICS && this != LOGOUT;
    }
}
