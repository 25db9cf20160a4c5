package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.security.Peer;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A whole request, and who has sent it. */
record HttpQuestion(
        String method,
        String uri,
        String path,
        Map<String, String> query,
        HttpHeaders headers,
        String body,
        Peer peer) {
    /** Throws an {@link IllegalArgumentException} when the address cannot be decoded. */
    static HttpQuestion of(FullHttpRequest request, Peer peer) {
        QueryStringDecoder address = new QueryStringDecoder(request.uri());
        return new HttpQuestion(
                request.method().name(),
                request.uri(),
                address.path(),
                firstValues(address),
                request.headers(),
                request.content().toString(UTF_8),
                peer);
    }

    /** The fields of a posted form; none when it cannot be decoded. */
    Map<String, String> form() {
        try {
            return firstValues(new QueryStringDecoder(body, false));
        } catch (IllegalArgumentException malformed) {
            return Map.of();
        }
    }

    private static Map<String, String> firstValues(QueryStringDecoder decoder) {
        return decoder.parameters().entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().getFirst()));
    }

    /** The address that the client used, as it sent it. Browsers always send one. */
    String host() {
        return headers.get("host", "127.0.0.1:9094");
    }

    boolean isPost() {
        return method.equals("POST");
    }

    boolean wantsHtml() {
        return headers.get("accept", "").contains("text/html");
    }

    /** What follows that scheme in the header Authorization. */
    Optional<String> credentials(String scheme) {
        String[] words = headers.get("authorization", "").split(" +", 2);
        return words.length == 2 && words[0].equalsIgnoreCase(scheme)
                ? Optional.of(words[1])
                : Optional.empty();
    }

    /** By headers that no page can forge. The first is missing over plain HTTP beyond loopback. */
    boolean isFromOwnPage() {
        String site = headers.get("sec-fetch-site");
        String origin = headers.get("origin", "");
        return site != null
                ? site.equals("same-origin")
                : origin.equalsIgnoreCase((peer.tls() ? "https://" : "http://") + host());
    }

    boolean isFromForeignPage() {
        return !isFromOwnPage()
                && (headers.contains("origin")
                        || !headers.get("sec-fetch-site", "none").equals("none"));
    }

    /** Without headers and body, where passwords are. */
    @Override
    public String toString() {
        return method + " " + path;
    }
}
