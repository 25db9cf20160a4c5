package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** An answer to a browser or a script. */
record HttpAnswer(int status, String contentType, ByteBuffer body, Map<String, String> headers) {
    static HttpAnswer text(int status, String text) {
        return new HttpAnswer(
                status, "text/plain; charset=utf-8", UTF_8.encode(text + "\n"), Map.of());
    }

    static HttpAnswer redirect(String location) {
        return text(303, "see " + location).with("location", location);
    }

    HttpAnswer with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new HttpAnswer(status, contentType, body, more);
    }

    CompletableFuture<HttpAnswer> now() {
        return CompletableFuture.completedFuture(this);
    }
}
