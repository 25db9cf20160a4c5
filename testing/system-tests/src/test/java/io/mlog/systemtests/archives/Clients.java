package io.mlog.systemtests.archives;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** Administers a cluster as a user does: with Kafka's client, HTTP and the command {@code mlog}. */
final class Clients implements AutoCloseable {
    static final String LINK_USER = "copier";

    private static final ObjectMapper JSON = new ObjectMapper();

    final String address;
    final Admin admin;
    private final HttpClient http = HttpClient.newHttpClient();

    Clients(String address) {
        this.address = address;
        this.admin = KafkaClients.admin(address);
    }

    /** Runs a command that must succeed. */
    void mlog(String... command) throws IOException, InterruptedException {
        run(command).ok();
    }

    Ran run(String... command) throws IOException, InterruptedException {
        return Commands.run(Archive.LIMIT, Launch.bin("mlog", command).with("-b", address));
    }

    /** Runs a command with {@code --output json}, and returns the objects that it prints. */
    JsonNode mlogJson(String... command) throws IOException, InterruptedException {
        Launch launch = Launch.bin("mlog", command).with("-b", address, "--output", "json");
        String out = Commands.run(Archive.LIMIT, launch).ok().out();
        return JSON.createArrayNode()
                .addAll(JSON.readerFor(JsonNode.class).<JsonNode>readValues(out).readAll());
    }

    JsonNode registry(String path) throws IOException, InterruptedException {
        return registry("GET", path, Map.of());
    }

    /** Sends a request to the schema registry, which must succeed. */
    JsonNode registry(String method, String path, Map<String, String> fields)
            throws IOException, InterruptedException {
        String body = fields.isEmpty() ? "" : JSON.writeValueAsString(fields);
        HttpResponse<String> response =
                http.send(
                        HttpRequest.newBuilder(URI.create("http://" + address + path))
                                .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                                .method(method, BodyPublishers.ofString(body))
                                .build(),
                        BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(method + " " + path + " has failed: " + response.body());
        }
        return JSON.readTree(response.body());
    }

    /** Returns the schema's ID. */
    int register(String subject, String type, String schema)
            throws IOException, InterruptedException {
        Map<String, String> fields = Map.of("schemaType", type, "schema", schema);
        return registry("POST", "/subjects/" + subject + "/versions", fields)
                .required("id")
                .asInt();
    }

    /** The settings with which a Kafka client authenticates as a user of an archive. */
    static Map<String, Object> credentials(String user, String mechanism) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password(user)));
    }

    /** Writes the file for {@code --source-config} into this directory. */
    static Path writeLinkCredentials(Path directory) throws IOException {
        return Files.write(
                directory.resolve("source.properties"),
                credentials(LINK_USER, "SCRAM-SHA-256").entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .toList());
    }

    static String password(String user) {
        return "the-password-of-" + user;
    }

    @Override
    public void close() {
        http.close();
        admin.close(Duration.ZERO);
    }
}
