package io.mlog.systemtests.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.model.AppendHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads and writes keys over HTTP, and turns to the next broker after each failure. */
final class HttpWriter implements CheckedWriter {
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(10);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> addresses;
    private int failures;

    /** A counter's value, and the condition for its next record. */
    record Counter(long value, String condition) {}

    HttpWriter(String addresses) {
        this.addresses = List.of(addresses.split(",", -1));
    }

    Counter lookUp(String topic, String key) {
        HttpResponse<String> response = call(topic, key, HttpRequest.Builder::GET);
        assertThat(response.statusCode()).as(response.body()).isIn(200, 404);
        return response.statusCode() == 404
                ? new Counter(0, AppendHeaders.ABSENT)
                : new Counter(
                        Long.parseLong(response.body()),
                        response.headers().firstValue("ETag").orElseThrow().replace("\"", ""));
    }

    @Override
    public boolean write(Write write) {
        HttpResponse<String> response =
                call(
                        write.topic(),
                        write.key(),
                        request -> {
                            if (AppendHeaders.ABSENT.equals(write.condition())) {
                                request.header("If-None-Match", "*");
                            } else if (write.condition() != null) {
                                request.header("If-Match", '"' + write.condition() + '"');
                            }
                            if (write.id() != null) {
                                request.header("Idempotency-Key", '"' + write.id() + '"');
                            }
                            return request.PUT(HttpRequest.BodyPublishers.ofString(write.value()));
                        });
        assertThat(response.statusCode()).as(response.body()).isIn(200, 201, 412);
        return response.statusCode() != 412;
    }

    private HttpResponse<String> call(
            String topic, String key, UnaryOperator<HttpRequest.Builder> details) {
        List<HttpResponse<String>> responses = new ArrayList<>();
        Await.until(
                LIMIT,
                "a final response for " + key,
                () -> {
                    URI uri =
                            URI.create(
                                    "http://%s/v1/topics/%s/keys/%s"
                                            .formatted(
                                                    addresses.get(failures % addresses.size()),
                                                    topic,
                                                    key));
                    try {
                        responses.add(
                                http.send(
                                        details.apply(
                                                        HttpRequest.newBuilder(uri)
                                                                .timeout(REQUEST_LIMIT))
                                                .build(),
                                        HttpResponse.BodyHandlers.ofString()));
                        if (responses.getLast().statusCode() < 500) {
                            return true;
                        }
                    } catch (IOException _) {
                        // The broker was killed, or its response was dropped.
                    }
                    failures++;
                    return false;
                });
        return responses.getLast();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
