package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.security.Peer;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
        return of(request, request.content().toString(UTF_8), peer);
    }

    static HttpQuestion of(HttpRequest request, String body, Peer peer) {
        QueryStringDecoder address = new QueryStringDecoder(request.uri());
        return new HttpQuestion(
                request.method().name(),
                request.uri(),
                address.path(),
                firstValues(address),
                request.headers(),
                body,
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

    /** What the first proxy reports about the browser's request: {@code host} or {@code proto}. */
    Optional<String> forwarded(String what) {
        Matcher standard =
                Pattern.compile("(?i)(?:^|;)\\s*" + what + "=\"?([^\";]+)")
                        .matcher(firstOf("forwarded"));
        return Optional.of(standard.find() ? standard.group(1) : firstOf("x-forwarded-" + what))
                .filter(value -> !value.isEmpty());
    }

    private String firstOf(String header) {
        return headers.get(header, "").split(",", 2)[0].strip();
    }

    /** Whether the browser has used HTTPS, to this broker or to a proxy that says so. */
    boolean usedHttps() {
        return peer.tls() || forwarded("proto").filter("https"::equalsIgnoreCase).isPresent();
    }

    /**
     * A path of this broker, relative to the request. Links and redirects are relative, because a
     * proxy may have removed a prefix.
     */
    String relative(String ownPath) {
        long depth = uri.split("\\?", 2)[0].chars().filter(c -> c == '/').count() - 1;
        return (depth <= 0 ? "./" : "../".repeat((int) depth)) + ownPath.substring(1);
    }

    /** The same request without a prefix of its path. */
    HttpQuestion without(String prefix) {
        return new HttpQuestion(
                method,
                uri.startsWith(prefix) ? uri.substring(prefix.length()) : uri,
                path.substring(prefix.length()),
                query,
                headers,
                body,
                peer);
    }

    /** Without headers and body, where passwords are. */
    @Override
    public String toString() {
        return method + " " + path;
    }
}
