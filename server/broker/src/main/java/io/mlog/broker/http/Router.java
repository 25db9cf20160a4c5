package io.mlog.broker.http;

import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.RequestUri;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Finds the route of each request, among the declared APIs first and then among the pages. Any
 * thread.
 */
final class Router {
    private final HostNames hosts;
    private final List<HttpRoutes.Api> apis;

    /**
     * Where a request leads.
     *
     * @param uri percent-encoded, without the path prefix of a proxy
     */
    record Route(HttpRoutes.Api api, String uri) {
        boolean isPage() {
            return api instanceof Page;
        }
    }

    Router(HostNames hosts, List<HttpRoutes.Api> apis) {
        this.hosts = hosts;
        this.apis = apis;
    }

    Route route(String method, String sentUri, HttpHeaders headers) {
        // A client whose base URL ends with a slash sends two.
        Route route = find(method, sentUri.startsWith("//") ? sentUri.substring(1) : sentUri);
        if (route.api == Page.CONSOLE && method.equals("GET") && asksForJson(headers)) {
            for (HttpRoutes.Api api : apis) {
                if (api.ownsJsonAt(RequestUri.pathOf(route.uri))) {
                    return new Route(api, route.uri);
                }
            }
        }
        // The links of a page are relative, and would be wrong after two slashes.
        return route.isPage() && sentUri.startsWith("//")
                ? new Route(Page.UNKNOWN, sentUri)
                : route;
    }

    /** Some clients of REST Proxy name its media type only as the Content-Type, even of a GET. */
    private static boolean asksForJson(HttpHeaders headers) {
        String types =
                (String.join(",", headers.getAll("accept")) + "," + headers.get("content-type", ""))
                        .toLowerCase(Locale.ROOT);
        return types.contains("application/vnd.kafka")
                || (types.contains("application/json") && !types.contains("text/html"));
    }

    /** A proxy that has removed its prefix can leave a path that begins with the same word. */
    private Route find(String method, String uri) {
        String path = RequestUri.pathOf(uri);
        Route whole = new Route(ownerOf(method, path), uri);
        return hosts.prefixOf(path)
                .map(String::length)
                .map(start ->
                        new Route(ownerOf(method, path.substring(start)), uri.substring(start)))
                .filter(rest -> rest.api != Page.UNKNOWN)
                .filter(rest -> !rest.isPage() || pageOf(method, path) == Page.UNKNOWN)
                .orElse(whole);
    }

    /** An API gets the encoded path, because a subject may contain {@code %2F}. */
    private HttpRoutes.Api ownerOf(String method, String path) {
        for (HttpRoutes.Api api : apis) {
            if (api.owns(method, path)) {
                return api;
            }
        }
        return pageOf(method, path);
    }

    private static Page pageOf(String method, String path) {
        try {
            String decoded = new RequestUri(path).path();
            return Stream.of(Page.values())
                    .filter(page -> page.owns(method, decoded))
                    .findFirst()
                    .orElse(Page.UNKNOWN);
        } catch (IllegalArgumentException malformed) {
            return Page.UNKNOWN;
        }
    }
}
