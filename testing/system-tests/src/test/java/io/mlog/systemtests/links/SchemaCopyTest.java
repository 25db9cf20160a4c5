package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.Site.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.TestBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schema registry on a linked topic. */
class SchemaCopyTest {
    @Test
    void theRegistryServesTheSourcesIdsAndNeverReusesOneThatAFailoverLost(@TempDir Path directory)
            throws Exception {
        try (TestBroker primary = TestBroker.in(directory.resolve("primary"));
                TestBroker standby = TestBroker.in(directory.resolve("standby"));
                Site source = Site.at(primary.address());
                Site target = Site.at(standby.address())) {
            primary.start();
            standby.start();
            assertThat(register(primary, "int")).containsPattern("\"id\":1\\b");
            target.createTopic("_schemas", 1, "cleanup.policy=compact");
            assertThat(standby.http("/subjects").body()).isEqualToIgnoringWhitespace("[]");

            target.link("primary", source, ".*");
            Await.until(
                    LIMIT,
                    "the copied schema",
                    () -> standby.http("/schemas/ids/1").statusCode() == 200);
            assertThat(register(standby, "int"))
                    .as("a serializer that registers a known schema")
                    .containsPattern("\"id\":1\\b");
            assertThat(register(standby, "long")).contains("read-only", "link primary");
            target.mlog("link", "verify", "primary").ok();

            target.mlog("link", "failover", "primary", "--yes").ok();
            assertThat(register(primary, "float")).containsPattern("\"id\":2\\b");
            assertThat(register(standby, "long")).containsPattern("\"id\":1000002\\b");

            target.mlog("link", "rollback", "primary", "--yes").ok();
            assertThat(primary.http("/subjects").body())
                    .contains("int", "long")
                    .doesNotContain("float");
            assertThat(register(standby, "double")).contains("read-only", "link primary");
            assertThat(register(primary, "double")).containsPattern("\"id\":1000003\\b");

            target.mlog("link", "cutover", "primary", "--yes").ok();
            assertThat(register(primary, "bytes")).contains("read-only", "was cut over");
            assertThat(register(standby, "bytes")).containsPattern("\"id\":1000004\\b");
        }
    }

    /** Registers a primitive Avro type under its own name, and returns the response. */
    private static String register(TestBroker broker, String type) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create(
                                                    "http://%s/subjects/%s/versions"
                                                            .formatted(broker.address(), type)))
                                    .header("Content-Type", "application/json")
                                    .POST(
                                            HttpRequest.BodyPublishers.ofString(
                                                    "{\"schema\":\"\\\"%s\\\"\"}".formatted(type)))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
