package io.mlog.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** An HTTP client of one broker. Headers are given as a name followed by its value. */
public record Web(HttpClient client, String site, List<String> headers) {
    static final String[] NDJSON = {"content-type", "application/x-ndjson"};
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A response. */
    public record Reply(HttpResponse<String> response) {
        public Reply expect(int status) {
            assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
            if (status >= 400) {
                assertThat(header("content-type")).isEqualTo("application/problem+json");
            }
            return this;
        }

        public String body() {
            return response.body();
        }

        public String header(String name) {
            return response.headers().firstValue(name).orElseThrow();
        }

        JsonNode json() {
            return parse(body());
        }

        public List<JsonNode> records() {
            return expect(200).body().lines().map(Web::parse).toList();
        }

        public List<String> values() {
            return records().stream().map(record -> record.path("value").asText()).toList();
        }
    }

    /** A stream of server-sent events, read as an EventSource reads it. */
    static final class Events implements AutoCloseable {
        private final InputStream body;
        private final BufferedReader lines;
        private String lastId = "";

        private Events(InputStream body) {
            this.body = body;
            this.lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
        }

        /** The data of the next event that has any; a missing node at the end of the stream. */
        JsonNode next() throws IOException {
            JsonNode data = JSON.missingNode();
            while (data.isMissingNode()) {
                String id = lastId;
                for (String line = lines.readLine(); !"".equals(line); line = lines.readLine()) {
                    if (line == null) {
                        return JSON.missingNode();
                    }
                    id = line.startsWith("id: ") ? line.substring(4) : id;
                    data = line.startsWith("data: ") ? parse(line.substring(6)) : data;
                }
                lastId = id;
            }
            return data;
        }

        String nextValue() throws IOException {
            return next().required("value").asText();
        }

        String lastId() {
            return lastId;
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }

    static Web of(HttpClient client, String address) {
        return new Web(client, "http://" + address, List.of());
    }

    /** A client with HTTPS and Basic authentication. */
    public static Web secure(HttpClient client, String address, String user, String password) {
        String credentials =
                Base64.getEncoder()
                        .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        return new Web(
                client, "https://" + address, List.of("authorization", "Basic " + credentials));
    }

    public Reply get(String path, String... more) throws IOException, InterruptedException {
        return new Reply(client.send(request(path, more).build(), BodyHandlers.ofString()));
    }

    public Reply post(String path, String body, String... more)
            throws IOException, InterruptedException {
        return new Reply(
                client.send(
                        request(path, more).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                        BodyHandlers.ofString()));
    }

    /** Sends a request with any method. */
    public Reply send(String method, String path, String body, String... more)
            throws IOException, InterruptedException {
        HttpRequest.BodyPublisher content = HttpRequest.BodyPublishers.ofString(body);
        return new Reply(
                client.send(
                        request(path, more).method(method, content).build(),
                        BodyHandlers.ofString()));
    }

    Events follow(String path, String... more) throws IOException, InterruptedException {
        HttpResponse<InputStream> response =
                client.send(
                        request(path, more).header("accept", "text/event-stream").build(),
                        BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        return new Events(response.body());
    }

    private HttpRequest.Builder request(String path, String... more) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(site + path))
                        .version(HttpClient.Version.HTTP_1_1);
        String[] all = Stream.concat(headers.stream(), Stream.of(more)).toArray(String[]::new);
        return all.length == 0 ? request : request.headers(all);
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(json, e);
        }
    }

    /** The path of a topic's records, with a query or the empty string. */
    public static String records(String topic, String query) {
        return "/v1/topics/" + topic + "/records?" + query;
    }
}
