package io.mlog.systemtests.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;

/** Calls the schema registry over HTTP, as a serializer does. */
public final class RegistryClient implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final Optional<SecureFiles> secure;

    public RegistryClient() {
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        secure = Optional.empty();
    }

    /** Uses HTTPS, and authenticates as the administrator. */
    public RegistryClient(SecureFiles files) throws Exception {
        http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(files.trust())
                        .build();
        secure = Optional.of(files);
    }

    public HttpResponse<String> call(TestBroker broker, String method, String uri, String body)
            throws IOException, InterruptedException {
        String scheme = secure.isPresent() ? "https://" : "http://";
        var request = HttpRequest.newBuilder(URI.create(scheme + broker.address() + uri));
        if (secure.isPresent()) {
            String user = SecureFiles.ADMIN + ":" + secure.get().password(SecureFiles.ADMIN);
            request.header(
                    "authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8)));
        }
        return http.send(
                request.timeout(Duration.ofSeconds(40))
                        .header("content-type", "application/vnd.schemaregistry.v1+json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Single quotes in the schema stand for double quotes. */
    public HttpResponse<String> register(
            TestBroker broker, String subject, String type, String schema)
            throws IOException, InterruptedException {
        String body =
                JSON.createObjectNode()
                        .put("schemaType", type)
                        .put("schema", schema.replace('\'', '"'))
                        .toString();
        return call(broker, "POST", "/subjects/" + subject + "/versions", body);
    }

    /** The body of a response that must be a success. */
    public static JsonNode ok(HttpResponse<String> response) throws IOException {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    public static int id(HttpResponse<String> response) throws IOException {
        return ok(response).path("id").asInt();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
