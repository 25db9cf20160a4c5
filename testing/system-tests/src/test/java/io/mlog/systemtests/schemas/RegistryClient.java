package io.mlog.systemtests.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.systemtests.harness.BrokerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Calls the schema registry over HTTP, as a serializer does. */
public final class RegistryClient implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public HttpResponse<String> call(BrokerProcess broker, String method, String uri, String body)
            throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + broker.address() + uri))
                        .timeout(Duration.ofSeconds(40))
                        .header("content-type", "application/vnd.schemaregistry.v1+json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Single quotes in the schema stand for double quotes. */
    HttpResponse<String> register(BrokerProcess broker, String subject, String type, String schema)
            throws IOException, InterruptedException {
        String body =
                JSON.createObjectNode()
                        .put("schemaType", type)
                        .put("schema", schema.replace('\'', '"'))
                        .toString();
        return call(broker, "POST", "/subjects/" + subject + "/versions", body);
    }

    /** The body of a response that must be a success. */
    static JsonNode ok(HttpResponse<String> response) throws IOException {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    static int id(HttpResponse<String> response) throws IOException {
        return ok(response).path("id").asInt();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
