package io.mlog.broker.http;

import io.mlog.broker.security.Peer;
import io.mlog.services.http.RequestUri;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request without its body, and its sender.
 *
 * @param uri without the path prefix of a proxy
 */
record RequestHead(String method, RequestUri uri, HttpHeaders headers, Peer peer) {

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
        long depth = uri.encodedPath().chars().filter(c -> c == '/').count() - 1;
        return (depth <= 0 ? "./" : "../".repeat((int) depth)) + ownPath.substring(1);
    }

    /** Omits the headers, which can contain passwords, and the key of a record. */
    @Override
    public String toString() {
        return method + " " + uri.path().replaceFirst("(?s)^(/v1/topics/[^/]+/keys/).+", "$1KEY");
    }
}
