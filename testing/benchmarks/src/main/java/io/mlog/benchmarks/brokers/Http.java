package io.mlog.benchmarks.brokers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Calls the HTTP routes of a cluster's first broker. An error status causes an exception. */
public final class Http {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String origin;

    public Http(Cluster cluster) {
        origin = "http://" + cluster.nodes().getFirst().address();
    }

    public String get(String path) throws IOException, InterruptedException {
        return text(send(to(path)));
    }

    public String post(String path, String json) throws IOException, InterruptedException {
        return post(path, "application/json", json.getBytes(UTF_8));
    }

    public String post(String path, String type, byte[] body)
            throws IOException, InterruptedException {
        var publisher = HttpRequest.BodyPublishers.ofByteArray(body);
        return text(send(to(path).header("Content-Type", type).POST(publisher)));
    }

    /** Sends a request as the console's pages do. */
    public String console(String route, String body) throws IOException, InterruptedException {
        var publisher = HttpRequest.BodyPublishers.ofString(body);
        return text(send(to("/api/" + route).header("Origin", origin).POST(publisher)));
    }

    /**
     * Follows the cursors to the end of a topic, and returns the number of records.
     *
     * @param parameters are appended to the query, as in {@code &key=a}
     */
    public long consume(String topic, String parameters) throws IOException, InterruptedException {
        String path = "/v1/topics/" + topic + "/records?limit=10000" + parameters + "&from=";
        long records = 0;
        for (String from = "start"; ; ) {
            HttpResponse<byte[]> page = send(to(path + from));
            records += Commands.lines(page.body(), page.body().length);
            if (page.headers().firstValue("Mlog-Caught-Up").orElse("").equals("true")) {
                return records;
            }
            from = page.headers().firstValue("Mlog-Next").orElseThrow();
        }
    }

    /** Continues the console's search to the end of the topic, and returns all responses. */
    public String search(String query) throws IOException, InterruptedException {
        StringBuilder responses = new StringBuilder();
        for (String cursor = ""; !cursor.equals(";"); ) {
            String response = console("search?" + query, cursor);
            responses.append(response);
            int start = response.indexOf("\"cursor\":\"") + "\"cursor\":\"".length();
            cursor = response.substring(start, response.indexOf('"', start));
        }
        return responses.toString();
    }

    private HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create(origin + path)).timeout(Duration.ofMinutes(1));
    }

    private static HttpResponse<byte[]> send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        var response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response + ": " + text(response));
        }
        return response;
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), UTF_8);
    }
}
