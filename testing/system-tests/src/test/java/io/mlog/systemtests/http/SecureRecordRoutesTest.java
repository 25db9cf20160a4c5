package io.mlog.systemtests.http;

import static io.mlog.systemtests.http.Web.records;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.scale.ReleasedInterface;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The record routes under TLS, authentication, ACLs and quotas. Each test has its own user. */
@Timeout(120)
final class SecureRecordRoutesTest {
    private static final String PASSWORD = "a password for HTTP";
    private static final String REST_PROXY_JSON = "application/vnd.kafka.json.v2+json";
    private static final ReleasedInterface RELEASED = new ReleasedInterface("http-permissions.txt");

    private static TestBroker broker;
    private static AdminClient admin;
    private static HttpClient client;
    private static Web superUser;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.in(directory.resolve("data"));
        SecureFiles files = SecureFiles.secure(directory.resolve("security"), broker);
        broker.start();
        admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build());
        client = HttpClient.newBuilder().sslContext(files.trust()).build();
        superUser = as(SecureFiles.ADMIN, files.password(SecureFiles.ADMIN));
    }

    @AfterAll
    static void stop() {
        try (TestBroker stopped = broker) {
            client.shutdownNow();
            admin.close();
            assertThat(stopped.output()).doesNotContain("ERROR", PASSWORD);
        }
    }

    @Test
    void everyRouteChecksTheAclsAndDenialsAreAudited() throws Exception {
        superUser.post(records("salaries", ""), "secret").expect(200);
        String cursor = superUser.get(records("salaries", "")).header("Mlog-Next");
        Web alice = user("alice");

        new Web(client, alice.site(), List.of()).get("/v1/topics").expect(401);
        assertThat(alice.get("/v1/topics").expect(200).body()).doesNotContain("salaries");
        alice.get("/v1/topics/salaries").expect(403);
        alice.post(records("created", ""), "x").expect(403);

        alice.get("/topics/salaries", "accept", "application/json").expect(403);
        assertThat(alice.get("/topics", "accept", "application/json").expect(200).body())
                .doesNotContain("salaries");

        admin.alterAcls(List.of(acl("alice", Operation.DESCRIBE, "salaries")), List.of());
        alice.get("/v1/topics/salaries").expect(200);
        alice.get(records("salaries", "")).expect(403);
        alice.get(records("salaries", "from=end"), "accept", "text/event-stream").expect(403);
        alice.get("/v1/topics/salaries/partitions/0/records/0").expect(403);
        alice.post(records("salaries", ""), "x").expect(403);
        alice.post(
                        "/topics/salaries",
                        "{\"records\":[{\"value\":1}]}",
                        "content-type",
                        "application/vnd.kafka.json.v2+json")
                .expect(403);

        admin.alterAcls(List.of(acl("alice", Operation.READ, "salaries")), List.of());
        assertThat(alice.get(records("salaries", "")).values()).containsExactly("secret");
        alice.get(records("salaries", "group=payroll")).expect(403);
        alice.post("/v1/groups/payroll/offsets", cursor).expect(403);
        Await.eventually(() ->
                broker.output()
                        .contains(
                                "\"who\":\"User:alice\",\"from\":\"127.0.0.1\",\"what\":\"WRITE\",\"on\":\"topic salaries\""));
    }

    @Test
    void aLookupOrAConditionNeedsThePermissionToReadAndALookupIsThrottled() throws Exception {
        admin.createTopic(
                "keyed",
                1,
                1,
                Map.of(
                        "key.partitioner",
                        "murmur2",
                        "key.index",
                        "true",
                        "key.conditions",
                        "true"));
        String key = "/v1/topics/keyed/keys/k";
        Web dana = user("dana");
        dana.send("PUT", key, "x").expect(403);

        admin.alterAcls(List.of(acl("dana", Operation.WRITE, "keyed")), List.of());
        dana.send("PUT", key, "1").expect(200);
        dana.get(key).expect(403);
        dana.send("PUT", key, "x", "If-Match", "\"0\"").expect(403);
        dana.send("DELETE", key, "", "If-Match", "*").expect(403);

        admin.alterAcls(List.of(acl("dana", Operation.READ, "keyed")), List.of());
        assertThat(dana.get(key).expect(200).body()).isEqualTo("1");
        dana.send("PUT", key, "x".repeat(50_000), "If-Match", "*").expect(200);

        QuotaEntity entity = new QuotaEntity(Optional.of("dana"), Optional.empty());
        admin.alterQuota(entity, Map.of(QuotaKey.CONSUMER_BYTE_RATE, 100_000.0), List.of());
        repeatUntilThrottled(() -> dana.get(key));
    }

    static Stream<String> releasedRoutes() {
        return RELEASED.text().lines().filter(line -> line.matches("(GET|POST) .*"));
    }

    @ParameterizedTest
    @MethodSource("releasedRoutes")
    void aReleasedRouteRequiresTheSamePermissions(String row) throws Exception {
        String name = "route-" + releasedRoutes().toList().indexOf(row);
        String[] cells = row.replace("NAME", name).split(" *\\| *", -1);
        superUser.post(records(name, ""), "x").expect(200);
        Callable<Web.Reply> request = request(user(name), cells[0], body(cells[2], name));
        List<String> needs = List.of(cells[1].split(", "));
        admin.alterAcls(needs.stream().map(need -> acl(name, need, true)).toList(), List.of());

        for (String need : needs) {
            List<Acl> denial = List.of(acl(name, need, false));
            admin.alterAcls(denial, List.of());
            assertThat(request.call().response().statusCode())
                    .as(RELEASED.failure(cells[0] + " without " + need))
                    .isEqualTo(403);
            admin.alterAcls(List.of(), denial);
        }
        assertThat(request.call().response().statusCode())
                .as(RELEASED.failure(cells[0] + " with " + needs))
                .isBetween(200, 299);
    }

    private static Callable<Web.Reply> request(Web user, String line, String body) {
        String path = line.substring(line.indexOf('/'));
        String[] headers =
                path.startsWith("/v1/")
                        ? new String[0]
                        : new String[] {"accept", REST_PROXY_JSON, "content-type", REST_PROXY_JSON};
        return () ->
                line.startsWith("GET") ? user.get(path, headers) : user.post(path, body, headers);
    }

    private static String body(String cell, String topic) throws Exception {
        return switch (cell) {
            case "CURSOR" -> superUser.get(records(topic, "")).header("Mlog-Next");
            case "RECEIPT" -> new Worker(superUser, topic).receiveOne().path("receipt").asText();
            default -> cell;
        };
    }

    /** An ACL such as {@code READ group}, whose user and resource have the same name. */
    private static Acl acl(String name, String need, boolean allow) {
        String[] words = need.toUpperCase(Locale.ROOT).split(" ", 2);
        ResourceType type = ResourceType.valueOf(words[1]);
        return new Acl(
                type, name, false, "User:" + name, Acl.ANY, Operation.valueOf(words[0]), allow);
    }

    @Test
    void aStreamEndsWithItsPermissionAndWithItsPassword() throws Exception {
        admin.createTopic("news");
        Web bob = user("bob");
        List<Acl> read = List.of(acl("bob", Operation.READ, "news"));
        admin.alterAcls(read, List.of());
        try (Web.Events events = bob.follow(records("news", ""))) {
            superUser.post(records("news", ""), "first").expect(200);
            assertThat(events.nextValue()).isEqualTo("first");

            admin.alterAcls(List.of(), read);
            superUser.post(records("news", ""), "second").expect(200);
            assertThat(events.next().path("status").asInt()).isEqualTo(403);
        }

        admin.alterAcls(read, List.of());
        try (Web.Events events = bob.follow(records("news", "from=end"))) {
            admin.setUser("bob", "another password");
            bob.get(records("news", "")).expect(401);
            superUser.post(records("news", ""), "third").expect(200);
            assertThat(events.next().isMissingNode()).isTrue();
        }
    }

    @Test
    void quotasThrottleProducingAndConsuming() throws Exception {
        admin.createTopic("metered");
        Web cem = user("cem");
        admin.alterAcls(
                List.of(
                        acl("cem", Operation.WRITE, "metered"),
                        acl("cem", Operation.READ, "metered")),
                List.of());
        QuotaEntity entity = new QuotaEntity(Optional.of("cem"), Optional.empty());

        admin.alterQuota(entity, Map.of(QuotaKey.PRODUCER_BYTE_RATE, 100_000.0), List.of());
        repeatUntilThrottled(() -> cem.post(records("metered", ""), "x".repeat(50_000)));

        admin.alterQuota(
                entity,
                Map.of(QuotaKey.CONSUMER_BYTE_RATE, 100_000.0),
                List.of(QuotaKey.PRODUCER_BYTE_RATE));
        repeatUntilThrottled(() -> cem.get(records("metered", "limit=1")));
    }

    @Test
    void aWorkerNeedsReadOnTheGroupAndTheTopicAndIsThrottled() throws Exception {
        superUser
                .post(records("tasks", "input=lines"), ("x".repeat(50_000) + "\n").repeat(100))
                .expect(200);
        JsonNode job = new Worker(superUser, "tasks").receiveOne();
        Worker dana = new Worker(user("dana"), "tasks");
        Acl group =
                new Acl(
                        ResourceType.GROUP,
                        "tasks",
                        false,
                        "User:dana",
                        Acl.ANY,
                        Operation.READ,
                        true);
        Acl topic = acl("dana", Operation.READ, "tasks");

        admin.alterAcls(List.of(topic), List.of());
        assertThat(dana.receive("").expect(403).body()).contains("GROUP_AUTHORIZATION_FAILED");
        dana.send("accept", job).expect(403);
        admin.alterAcls(List.of(group, acl("dana", Operation.DESCRIBE, "tasks")), List.of(topic));
        assertThat(dana.receive("").expect(403).body()).contains("TOPIC_AUTHORIZATION_FAILED");
        dana.send("accept", job).expect(403);
        admin.alterAcls(List.of(topic), List.of());
        dana.send("accept", job).expect(200);

        admin.alterQuota(
                new QuotaEntity(Optional.of("dana"), Optional.empty()),
                Map.of(QuotaKey.CONSUMER_BYTE_RATE, 100_000.0),
                List.of());
        repeatUntilThrottled(() -> dana.receive(""));
    }

    private static void repeatUntilThrottled(Callable<Web.Reply> request) throws Exception {
        String before = quotaPauses();
        Await.eventually(
                "a quota pause",
                () ->
                        !request.call().expect(200).body().isEmpty()
                                && !quotaPauses().equals(before));
    }

    private static String quotaPauses() throws Exception {
        return superUser
                .get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("mlog_quota_pauses"))
                .findFirst()
                .orElseThrow();
    }

    private static Acl acl(String user, Operation operation, String topic) {
        return new Acl(ResourceType.TOPIC, topic, false, "User:" + user, Acl.ANY, operation, true);
    }

    private static Web user(String name) {
        admin.setUser(name, PASSWORD);
        return as(name, PASSWORD);
    }

    private static Web as(String user, String password) {
        return Web.secure(client, broker.address(), user, password);
    }
}
