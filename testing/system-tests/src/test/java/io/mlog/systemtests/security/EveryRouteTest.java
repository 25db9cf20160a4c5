package io.mlog.systemtests.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.console.Console;
import io.mlog.fixtures.Await;
import io.mlog.fixtures.TestIssuer;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.http.HttpRoutes;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.SecureFiles;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Walks the route tables of the pages, the console, the record routes and the registry, so a new
 * route is tested without being listed here. {@code RequestAccessTest} walks the Kafka and JSON
 * requests.
 *
 * <p>Each request names the topic {@code salaries}. The broker can fetch its record, but a route
 * that receives the record without charging it exhausts the heap.
 */
@Timeout(300)
final class EveryRouteTest {
    private static final String PASSWORD = "the password of alice";
    private static final String SCHEMA = "{\"schema\":\"\\\"long\\\"\"}";
    private static final String CONSOLE_QUERY =
            "?topic=salaries&group=payroll&offset=0&to=end&partitions=2&node=node-1&subject=salaries-value&id=1&user=bob&operation=READ&resourceType=TOPIC&name=salaries&replicas=1&producer_byte_rate=1&group0=payroll&topicId=AAAAAAAAAAAAAAAAAAAAAg&as=wages&change=deletion&role=staff&version=1";

    /** These need no authentication. */
    private static final Set<String> PUBLIC =
            Set.of(
                    "GET /health",
                    "GET /ready",
                    "GET /caught-up",
                    "GET /login",
                    "GET /login/start",
                    "GET /login/callback",
                    "POST /logout");

    /** These need no ACL, and omit what the user may not see. */
    private static final Set<String> FILTERED =
            Set.of(
                    "GET /",
                    "GET /status",
                    "POST /api/visitor",
                    "POST /api/permissions",
                    "POST /api/cluster",
                    "POST /api/overview",
                    "POST /api/topics",
                    "POST /api/deleted-topics",
                    "POST /api/preview",
                    "POST /api/groups",
                    "POST /api/schemas",
                    "POST /api/history",
                    "POST /api/registry",
                    "GET /v1/topics",
                    "GET /v1/openapi.json",
                    "GET /topics",
                    "GET /brokers",
                    "GET /v1/metadata/id",
                    "GET /schemas",
                    "GET /schemas/types",
                    "GET /contexts",
                    "GET /subjects",
                    "GET /config",
                    "GET /mode");

    private static final Pattern RELEASED =
            Pattern.compile("mlog_memory_used_bytes\\{kind=\"(work|\\w+_buffers)\"} 0.0");

    private static BrokerProcess broker;
    private static SecureFiles files;
    private static HttpClient http;
    private static String guid;
    private static TestIssuer issuer;

    record Route(String method, String template) {
        String uri() {
            return template.replace("{topic}", "salaries")
                            .replace("{group}", "payroll")
                            .replaceAll("\\{\\w+}", "0")
                            .replace("guids/*", "guids/" + guid)
                            .replaceAll("(ids|versions)/\\*", "$1/1")
                            .replace("*", "salaries-value")
                    + (template.startsWith("/api/") ? CONSOLE_QUERY : "");
        }

        String body() {
            return switch (template) {
                case "/api/write" -> "{\"value\":\"x\"}";
                case "/api/set-offsets" -> "salaries 0 0";
                case "/api/set-user" -> "a password";
                case "/config", "/config/*" -> "{\"compatibility\":\"NONE\"}";
                case "/mode", "/mode/*" -> "{\"mode\":\"READWRITE\"}";
                default -> template.contains("/subjects/") ? SCHEMA : exampleRequest();
            };
        }

        /** The manual's example, if the route passes on a request of the JSON RPC. */
        private String exampleRequest() {
            String type = "\"type\":\"%s\"".formatted(template.replace("/api/", ""));
            Path examples =
                    Path.of(
                            System.getProperty("mlog.root"),
                            "api/protocol/src/test/resources/examples.jsonl");
            return Assertions.contentOf(examples.toFile(), UTF_8)
                    .lines()
                    .filter(line -> line.contains(type))
                    .findFirst()
                    .orElse("");
        }

        boolean deletes() {
            return method.equals("DELETE") || template.contains("delete");
        }

        @Override
        public String toString() {
            return method + " " + template;
        }
    }

    /** The tables are private to their packages. */
    static List<Route> routes() throws ReflectiveOperationException {
        List<Route> routes = new ArrayList<>();
        for (Object page : Class.forName("io.mlog.broker.http.Page").getEnumConstants()) {
            if (!Set.of("CONSOLE_API", "UNKNOWN").contains(page.toString())) {
                routes.add(
                        new Route(
                                ((HttpRoutes.Api) page).methods().getFirst(), field(page, "path")));
            }
        }
        Console.paths().stream().sorted().forEach(path -> routes.add(new Route("POST", path)));
        for (Object route : Class.forName("io.mlog.rest.Route").getEnumConstants()) {
            routes.add(new Route(field(route, "method"), field(route, "template")));
        }
        Field registry = Class.forName("io.mlog.schemas.api.Routes").getDeclaredField("ALL");
        registry.setAccessible(true);
        for (Object route : (List<?>) registry.get(null)) {
            routes.add(
                    new Route(
                            field(route, "method"),
                            field(route, "path").replaceAll("\\[|, ", "/").replace("]", "")));
        }
        return routes;
    }

    private static String field(Object owner, String name) {
        return FieldSupport.extraction().fieldValue(name, Object.class, owner).toString();
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker =
                BrokerProcess.in(folder.resolve("data"))
                        .inSmallContainer()
                        .environment("MLOG_HEAP", "112m");
        files = SecureFiles.secure(folder.resolve("security"), broker);
        issuer = new TestIssuer();
        broker.start(issuer.flags("oauth-client-id=" + TestIssuer.CLIENT_ID));
        http = HttpClient.newBuilder().sslContext(files.trust()).build();
        Map<String, Object> settings = files.kafka(SecureFiles.ADMIN);
        settings.putAll(
                Map.of(
                        "compression.type",
                        "zstd",
                        "max.request.size",
                        40 << 20,
                        "buffer.memory",
                        40 << 20));
        try (AdminClient admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build());
                var producer = KafkaClients.producer(broker.address(), settings)) {
            producer.send(new ProducerRecord<>("salaries", new byte[32 << 20])).get();
            admin.commitOffset("payroll", new TopicPartition("salaries", 0), 0);
            admin.schemas().call("POST", "/subjects/salaries-value/versions", SCHEMA);
            guid =
                    JsonRpc.text(
                            admin.schemas()
                                    .call("GET", "/subjects/salaries-value/versions/1", "")
                                    .body(),
                            "guid");
            admin.setUser("alice", PASSWORD);
            for (ResourceType type :
                    List.of(ResourceType.CLUSTER, ResourceType.TOPIC, ResourceType.GROUP)) {
                String name = type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : Acl.ANY;
                admin.alterAcls(
                        List.of(
                                new Acl(
                                        type,
                                        name,
                                        false,
                                        "User:carl",
                                        Acl.ANY,
                                        Operation.ALL,
                                        true),
                                new Acl(
                                        type,
                                        name,
                                        false,
                                        "Group:contractors",
                                        Acl.ANY,
                                        Operation.ALL,
                                        false)),
                        List.of());
            }
            admin.alterAcls(
                    List.of(
                            new Acl(
                                    ResourceType.TOPIC,
                                    "news",
                                    false,
                                    "User:alice",
                                    Acl.ANY,
                                    Operation.READ,
                                    true)),
                    List.of());
        }
    }

    @AfterAll
    static void stop() {
        try (BrokerProcess _ = broker;
                TestIssuer _ = issuer) {
            http.shutdownNow();
        }
    }

    @Test
    void everyRouteChecksItsPermissionAndChargesItsMemory() throws Exception {
        List<Route> routes = routes();
        assertThat(routes).map(Route::toString).containsAll(PUBLIC).containsAll(FILTERED);
        SoftAssertions permissions = new SoftAssertions();
        for (Route route : routes) {
            checkPermission(route, permissions);
        }
        permissions.assertAll();

        routes.sort(Comparator.comparing(Route::deletes));
        for (Route route : routes) {
            checkMemory(route);
        }
        broker.assertFitsSmallContainer();
    }

    private static void checkPermission(Route route, SoftAssertions softly) throws Exception {
        boolean open = PUBLIC.contains(route.toString());
        // A callback without a sign-in is rejected for everybody.
        List<Integer> served =
                route.template.equals("/login/callback") ? List.of(403) : List.of(200, 303);
        softly.assertThat(send(route, "").statusCode())
                .as("%s without credentials", route)
                .isIn(open ? served : List.of(401));

        // Carl's own ACLs allow everything, and those of his group deny it.
        String token = issuer.token("carl", "contractors");
        HttpResponse<String> asCarl =
                route.template.matches("/(api/.*|status|metrics|safe-to-stop)?")
                        ? send(
                                route,
                                "Cookie",
                                issuer.signIn(http, "https://" + broker.address(), token))
                        : send(route, "Authorization", "Bearer " + token);
        Map<String, HttpResponse<String>> responses =
                Map.of("no ACL", send(route, "alice:" + PASSWORD), "a denied group", asCarl);

        responses.forEach((who, response) -> {
            if (open || FILTERED.contains(route.toString())) {
                softly.assertThat(response.statusCode()).as("%s with %s", route, who).isIn(served);
                softly.assertThat(response.body())
                        .as("%s with %s", route, who)
                        .doesNotContain("salaries", "payroll");
            } else {
                softly.assertThat(response.statusCode())
                        .as("%s with %s: %s", route, who, response.body())
                        .isEqualTo(403);
            }
        });
    }

    private static void checkMemory(Route route) throws Exception {
        String admin = SecureFiles.ADMIN + ":" + files.password(SecureFiles.ADMIN);
        assertThat(send(route, admin).body()).as("%s", route).doesNotContain("internal error");
        Await.until(
                Duration.ofMinutes(1),
                "the release of the memory of " + route,
                () ->
                        send(new Route("GET", "/metrics"), admin)
                                        .body()
                                        .lines()
                                        .filter(RELEASED.asMatchPredicate())
                                        .count()
                                == 3);
    }

    private static HttpResponse<String> send(Route route, String credentials)
            throws InterruptedException {
        return send(
                route,
                "Authorization",
                credentials.isEmpty()
                        ? ""
                        : "Basic "
                                + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
    }

    private static HttpResponse<String> send(Route route, String header, String credentials)
            throws InterruptedException {
        String site = "https://" + broker.address();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(site + route.uri()))
                        .header("Origin", site)
                        .method(
                                route.method,
                                BodyPublishers.ofString(
                                        route.method.startsWith("P") ? route.body() : ""));
        if (route.template.matches("/(topics|brokers).*")) {
            // Without REST Proxy's media type, these paths return the console's static page.
            request.header("Accept", "application/vnd.kafka.v2+json");
        }
        if (!credentials.isEmpty()) {
            request.header(header, credentials);
        }
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError(route + " got no response:\n" + broker.process().output(), e);
        }
    }
}
