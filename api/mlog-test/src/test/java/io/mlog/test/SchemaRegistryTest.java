package io.mlog.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The URL and the settings of the schema registry, used as Confluent's clients use them. */
@Timeout(180)
class SchemaRegistryTest {
    private static final String PREFIX = "schema.registry.";
    private static final String SCHEMA = "{\"schema\":\"\\\"string\\\"\"}";

    @Test
    void aBrokerKeepsItsSchemasAcrossARestartAndSharesThemWithNoOtherBroker() throws Exception {
        try (MlogBroker kafka = MlogBroker.start();
                MlogBroker other = MlogBroker.start()) {
            assertThat(kafka.schemaRegistrySettings())
                    .isEqualTo(Map.of("schema.registry.url", "http://127.0.0.1:" + kafka.port()));
            assertThat(register(kafka.schemaRegistrySettings(), "orders-value")).isEqualTo(200);
            kafka.restart();

            assertThat(subjects(kafka)).isEqualTo("[\"orders-value\"]");
            assertThat(subjects(other)).isEqualTo("[]");
        }
    }

    @Test
    void everyBrokerOfAClusterServesTheRegistryAlsoAfterItsLeaderDies() throws Exception {
        try (MlogCluster kafka = MlogCluster.start(3)) {
            assertThat(kafka.schemaRegistryUrl().split(",", -1))
                    .containsExactlyElementsOf(
                            kafka.brokers().stream().map(MlogBroker::schemaRegistryUrl).toList());
            assertThat(kafka.schemaRegistrySettings())
                    .isEqualTo(Map.of("schema.registry.url", kafka.schemaRegistryUrl()));
            assertThat(register(kafka.broker(2).schemaRegistrySettings(), "a")).isEqualTo(200);
            kafka.awaitInSync();
            MlogBroker dead = kafka.leaderOf("_schemas", 0);
            dead.kill();

            MlogBroker next = kafka.broker(dead.id() % 3 + 1);
            MlogBroker last = kafka.broker(next.id() % 3 + 1);
            assertThat(register(next.schemaRegistrySettings(), "b")).isEqualTo(200);
            assertThat(subjects(last)).isEqualTo("[\"a\",\"b\"]");
        }
    }

    @Test
    void forwardedRequestsReuseTheirConnections() throws Exception {
        try (MlogCluster kafka = MlogCluster.start(2)) {
            assertThat(register(kafka.broker(1).schemaRegistrySettings(), "a")).isEqualTo(200);
            MlogBroker leader = kafka.leaderOf("_schemas", 0);
            String subjects = kafka.broker(3 - leader.id()).schemaRegistryUrl() + "/subjects";
            HttpClient http = HttpClient.newHttpClient();
            double before = acceptedConnections(leader);

            for (int i = 0; i < 100; i++) {
                HttpRequest change =
                        HttpRequest.newBuilder(URI.create(subjects + "/s" + i + "/versions"))
                                .header("Content-Type", "application/json")
                                .POST(BodyPublishers.ofString(SCHEMA))
                                .build();
                HttpRequest lookup = HttpRequest.newBuilder(URI.create(subjects)).build();
                assertThat(http.send(change, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
                assertThat(http.send(lookup, BodyHandlers.ofString()).body()).contains("s" + i);
            }

            assertThat(acceptedConnections(leader) - before).isLessThan(15);
        }
    }

    @Test
    void theSettingsTrustTheBrokerAndAuthenticateAsTheChosenUser() throws Exception {
        try (MlogBroker kafka =
                MlogBroker.with()
                        .tls()
                        .user("alice", "pass:wörd")
                        .acl("allow alice write topic orders")
                        .acl("allow CN=shop write topic carts")
                        .start()) {
            Map<String, Object> alice = kafka.schemaRegistrySettings("alice");
            Map<String, Object> shop = kafka.schemaRegistrySettings("CN=shop");

            assertThat(kafka.schemaRegistryUrl()).isEqualTo("https://127.0.0.1:" + kafka.port());
            assertThat(register(alice, "orders-value")).isEqualTo(200);
            assertThat(register(alice, "carts-value")).isEqualTo(403);
            assertThat(register(shop, "carts-value")).isEqualTo(200);
            assertThat(register(shop, "orders-value")).isEqualTo(403);
            assertThat(register(kafka.schemaRegistrySettings(), "any-value")).isEqualTo(200);
            alice.remove("basic.auth.credentials.source");
            assertThat(register(alice, "orders-value")).isEqualTo(401);
            assertThatThrownBy(() -> kafka.schemaRegistrySettings("bob"))
                    .hasMessageContaining("[admin, alice]");
        }
    }

    @Test
    void usersNeedNoTls() throws Exception {
        try (MlogCluster kafka = MlogBroker.with().user("alice", "right").startCluster(1)) {
            assertThat(register(kafka.schemaRegistrySettings("alice"), "a")).isEqualTo(200);
        }
    }

    private static double acceptedConnections(MlogBroker broker) throws Exception {
        String name = "mlog_connections_accepted_total ";
        return send(broker.schemaRegistrySettings(), "/metrics", HttpRequest.newBuilder())
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findAny()
                .orElseThrow();
    }

    private static int register(Map<String, Object> settings, String subject) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(SCHEMA));
        return send(settings, "/subjects/" + subject + "/versions", request).statusCode();
    }

    private static String subjects(MlogBroker broker) throws Exception {
        return send(broker.schemaRegistrySettings(), "/subjects", HttpRequest.newBuilder()).body();
    }

    private static HttpResponse<String> send(
            Map<String, Object> settings, String path, HttpRequest.Builder request)
            throws Exception {
        if ("USER_INFO".equals(settings.get("basic.auth.credentials.source"))) {
            byte[] user = String.valueOf(settings.get("basic.auth.user.info")).getBytes(UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(user));
        }
        request.uri(URI.create(settings.get("schema.registry.url") + path));
        return HttpClient.newBuilder()
                .sslContext(tls(settings))
                .build()
                .send(request.build(), BodyHandlers.ofString());
    }

    private static SSLContext tls(Map<String, Object> settings) {
        Map<String, Object> unprefixed = new HashMap<>(Map.of("bootstrap.servers", "unused:1"));
        settings.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                unprefixed.put(name.substring(PREFIX.length()), value);
            }
        });
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new AdminClientConfig(unprefixed).values());
            return factory.sslContext();
        }
    }
}
