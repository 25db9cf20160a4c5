package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.client.Login;
import io.mlog.fixtures.Await;
import io.mlog.fixtures.TestIssuer;
import io.mlog.model.RoleMember;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestCluster;
import io.mlog.systemtests.http.Web;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * On three brokers, the role {@code payers} may do everything with names that begin with {@code
 * pay}, and the group {@code contractors} may not write.
 */
@Timeout(300)
final class TeamPermissionsTest {
    private static final String SCHEMA = "{\"schema\":\"\\\"int\\\"\"}";
    private static final String MANIFEST =
            """
            roles:
              payers:
                members: [Group:/eng]
            acls:
              - {principal: "Role:payers", topic: pay, prefix: true, allow: [ALL]}
              - {principal: "Role:payers", group: pay, prefix: true, allow: [ALL]}
              - {principal: "Group:contractors", topic: pay, prefix: true, deny: [WRITE]}
            """;

    private static Path directory;
    private static TestIssuer issuer;
    private static TestCluster cluster;
    private static Logins logins;
    private static SecureFiles files;
    private static AdminClient admin;
    private static HttpClient http;

    /** Gives Kafka's client the token in its JAAS option. */
    public static final class GivenToken implements AuthenticateCallbackHandler {
        private String token = "";

        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            token = String.valueOf(entries.getFirst().getOptions().get("token"));
        }

        @Override
        public void handle(Callback[] callbacks) {
            if (callbacks[0] instanceof OAuthBearerTokenCallback wanted) {
                wanted.token(
                        new BasicOAuthBearerToken(
                                token, Set.of(), Long.MAX_VALUE / 2, "unused", null));
            }
        }

        @Override
        public void close() {}
    }

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        issuer = new TestIssuer();
        cluster = TestCluster.in(directory, 3);
        logins = Logins.securing(directory.resolve("security"), cluster);
        files = logins.files();
        cluster.nodes()
                .forEach(node ->
                        cluster.node(node)
                                .flag(
                                        issuer.flags(
                                                "oauth-client-id=" + TestIssuer.CLIENT_ID,
                                                "dead-letter-topic-prefix=pay")));
        cluster.start();
        logins.admit();
        http = HttpClient.newBuilder().sslContext(files.trust()).build();
        admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build());
        admin.createTopic("pay", 1, 3, Map.of());
        apply(MANIFEST).ok();
    }

    @AfterAll
    static void stop() {
        try (TestIssuer _ = issuer;
                TestCluster _ = cluster;
                Logins _ = logins;
                AdminClient _ = admin) {
            http.shutdownNow();
        }
    }

    /**
     * Two of the brokers must forward each request. The user's name is the same, so a shared
     * connection would show.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void everyPathOnEveryBrokerDecidesByTheGroups(int node) throws Exception {
        assertThat(outcomes(node, "/eng"))
                .allSatisfy((_, outcome) -> assertThat(outcome).isEqualTo("allowed"));
        assertThat(outcomes(node, "/eng", "contractors"))
                .allSatisfy((_, outcome) ->
                        assertThat(outcome)
                                .containsAnyOf("Group:contractors", "TopicAuthorizationException"));
        assertThat(outcomes(node, "/sales/eng"))
                .allSatisfy((_, outcome) ->
                        assertThat(outcome)
                                .containsAnyOf("not allowed", "TopicAuthorizationException"));
    }

    private static Map<String, String> outcomes(int node, String... groups) throws Exception {
        String token = issuer.token("ann", groups);
        String site = "https://" + cluster.node(node).address();
        Web bearer = new Web(http, site, List.of("authorization", "Bearer " + token));
        Web console =
                new Web(
                        http,
                        site,
                        List.of("cookie", issuer.signIn(http, site, token), "origin", site));
        try (AdminClient json = connect(token);
                var kafka = KafkaClients.producer(cluster.node(node).address(), kafka(token))) {
            return Map.of(
                    "Kafka",
                            outcome(() ->
                                    kafka.send(new ProducerRecord<>("pay", new byte[1])).get()),
                    "JSON",
                            outcome(() ->
                                    json.produce(new TopicPartition("pay", 0), NewRecord.of("x"))),
                    "HTTP", outcome(bearer.post(Web.records("pay", ""), "x")),
                    "console", outcome(console.post("/api/write?topic=pay", "{\"value\":\"x\"}")),
                    "schema",
                            outcome(
                                    bearer.post(
                                            "/subjects/pay%d-value/versions".formatted(node),
                                            SCHEMA,
                                            "content-type",
                                            "application/json")));
        }
    }

    private static String outcome(Web.Reply reply) {
        return reply.response().statusCode() == 200 ? "allowed" : reply.body();
    }

    private static String outcome(ThrowingCallable request) {
        return Optional.ofNullable(catchThrowable(request))
                .map(Throwable::toString)
                .orElse("allowed");
    }

    @Test
    void deadLettersHaveThePermissionsOfTheirAuthorsGroups() throws Exception {
        admin.createTopic("pay-jobs");
        admin.createTopic("pay-dead", 1, 3, Map.of("errors.deadletterqueue.group.enable", "true"));
        String token = issuer.token("bob", "/eng", "interns");
        try (AdminClient author = connect(token)) {
            author.alterConfigs(
                    new AlterConfigs.Request(
                            Optional.empty(),
                            Optional.of("pay-workers"),
                            Map.of(
                                    "errors.deadletterqueue.topic.name",
                                    Optional.of("pay-dead"),
                                    "errors.deadletterqueue.copy.record.enable",
                                    Optional.of("true"),
                                    "share.auto.offset.reset",
                                    Optional.of("earliest"))));
        }
        String denial =
                " --deny --principal Group:interns --operation WRITE --topic pay-d --prefix";
        files.mlog(("acl add" + denial).split(" ")).ok();
        Web worker =
                Web.secure(
                        http,
                        cluster.node(1).address(),
                        SecureFiles.ADMIN,
                        files.password(SecureFiles.ADMIN));
        worker.post(Web.records("pay-jobs", ""), "job").expect(200);
        String queue = "/v1/groups/pay-workers/topics/pay-jobs/";
        worker.post(
                        queue + "reject",
                        worker.post(queue + "receive?wait=60s", "")
                                .records()
                                .getFirst()
                                .path("receipt")
                                .asText())
                .expect(200);

        Await.eventually(
                "the explanation",
                () ->
                        new Inspector(admin)
                                .whyGroup("pay-workers")
                                .toString()
                                .contains(
                                        "mlog acl remove"
                                                + denial.replace(
                                                        "Group:interns", "'Group:interns'")));
        assertThat(worker.get(Web.records("pay-dead", "from=start")).values()).isEmpty();
        files.mlog(("acl remove" + denial).split(" ")).ok();
        assertThat(worker.get(Web.records("pay-dead", "from=start&wait=60s")).values())
                .containsExactly("job");
    }

    @Test
    void theCommandsAndKafkasAdminApiKnowGroupsAndRoles() throws Exception {
        files.mlog("role", "add", "readers", "--member", "group:/eng/a b", "--member", "User:cem")
                .ok();
        files.mlog(
                        "acl",
                        "add",
                        "--principal",
                        "Role:readers",
                        "--operation",
                        "read",
                        "--topic",
                        "news")
                .ok();
        assertThat(
                        files.mlog(
                                        "acl",
                                        "check",
                                        "--user",
                                        "dana",
                                        "--member-of",
                                        "/eng/a b",
                                        "--operation",
                                        "read",
                                        "--topic",
                                        "news")
                                .ok()
                                .out())
                .contains("Group:/eng/a b", "Role:readers");
        try (Admin kafka = Admin.create(files.kafka(SecureFiles.ADMIN))) {
            assertThat(kafka.describeAcls(AclBindingFilter.ANY).values().get())
                    .map(acl -> acl.entry().principal())
                    .contains("Role:readers", "Group:contractors");
        }

        String exported = files.mlog("export").ok().out();
        files.mlog("role", "remove", "readers", "--all").ok();
        assertThat(files.mlog("role", "list").ok().out())
                .contains("payers")
                .doesNotContain("readers");
        apply(exported).ok();
        assertThat(admin.listRoles())
                .contains(
                        new RoleMember("readers", "Group:/eng/a b"),
                        new RoleMember("readers", "User:cem"));
        assertThat(files.mlog("export").ok().out()).isEqualTo(exported);
    }

    @Test
    void aUserNameThatWouldMatchNobodyIsRejected() throws Exception {
        assertThat(
                        files.mlog(
                                        "acl",
                                        "add",
                                        "--user",
                                        "Group:eng",
                                        "--operation",
                                        "read",
                                        "--topic",
                                        "news")
                                .err())
                .contains("--principal");
        assertThat(apply("acls:\n  - {user: \"ann\\_lee\", topic: news, allow: [READ]}").err())
                .contains("no-break space");
        assertThat(files.mlog("acl", "list").ok().out()).doesNotContain("Group:eng", "lee");
    }

    private static Ran apply(String manifest) throws Exception {
        return files.mlog(
                "apply",
                "--yes",
                "-f",
                Files.writeString(directory.resolve("cluster.yaml"), manifest).toString());
    }

    private static AdminClient connect(String token) {
        return AdminClient.connect(
                files.connection(SecureFiles.ADMIN).login(Login.token(() -> token)).build());
    }

    private static Map<String, Object> kafka(String token) throws IOException {
        Map<String, Object> settings = files.kafka(SecureFiles.ADMIN);
        settings.putAll(
                Map.of(
                        "enable.idempotence",
                        false,
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.login.callback.handler.class",
                        GivenToken.class,
                        "sasl.jaas.config",
                        "%s required token=\"%s\";"
                                .formatted(OAuthBearerLoginModule.class.getName(), token)));
        return settings;
    }
}
