package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Sends the requests that the console's pages send. */
final class ConsoleApi {
    private final HttpClient http = HttpClient.newHttpClient();
    private final String origin;

    ConsoleApi(Cluster broker) {
        origin = "http://" + broker.addresses();
    }

    String ask(String question, String body) throws IOException, InterruptedException {
        HttpResponse<String> answer =
                http.send(
                        HttpRequest.newBuilder(URI.create(origin + "/api/" + question))
                                .header("Origin", origin)
                                .timeout(Duration.ofMinutes(1))
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException(question + ": " + answer.body());
        }
        return answer.body();
    }
}
