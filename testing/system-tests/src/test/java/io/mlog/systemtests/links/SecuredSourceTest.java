package io.mlog.systemtests.links;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.fixtures.TestIssuer;
import io.mlog.protocol.tls.CertifiedKey;
import io.mlog.protocol.tls.KeyFile;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.ClusterView;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Logins;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A link to a Kafka broker with TLS, authentication and ACLs. The steps share that broker. */
final class SecuredSourceTest {
    private static final String PASSWORD = ApacheKafka.password("link");
    private static final String OLD_KEY = "the-old-cluster-key-0123456789";
    private static final String NEW_KEY = "the-new-cluster-key-0123456789";

    @TempDir private Path dir;
    private final StringBuilder printed = new StringBuilder();
    private final List<String> secrets = new ArrayList<>(List.of(PASSWORD));

    @Test
    void theDocumentedAclsSufficeAndNothingRevealsTheCredentials() throws Exception {
        try (ApacheKafka kafka =
                        ApacheKafka.in(dir.resolve("kafka"))
                                .authorizer()
                                .tls()
                                .settings(
                                        "delegation.token.secret.key=unused",
                                        "allow.everyone.if.no.acl.found=false")
                                .start();
                BrokerProcess broker =
                        BrokerProcess.in(dir.resolve("mlog/data"))
                                .flag(
                                        "--remote-store",
                                        "file://"
                                                + Files.createDirectories(
                                                        dir.resolve("mlog/store")),
                                        "--log-level",
                                        "debug");
                Site source = Site.at(kafka.address());
                Site target = Site.at(broker.address())) {
            broker.start();
            source.createTopic("orders", 1);
            source.produce("orders", 0, 5);
            source.commit("billing", "orders", 0, 3);
            Map<String, Object> scram = kafka.login("link", ScramMechanism.SCRAM_SHA_512);

            wrongSettingsAreExplained(target, scram);
            theReportLeadsToAWorkingLink(source, target, file(scram));
            assertThat(run(target, 1, "link", "alter", "old", "--from", kafka.address()))
                    .contains("is not sent to a new address");
            credentialsSurviveEveryChangeOfTheKey(broker, source, target);
            for (Map<String, Object> other :
                    List.of(kafka.login("link"), inKeystore(kafka.certificate("link")))) {
                run(
                        target,
                        0,
                        "link",
                        "alter",
                        "old",
                        "--from",
                        String.valueOf(other.get("bootstrap.servers")),
                        "--source-config",
                        file(other));
                assertCopies(source, target);
                run(target, 0, "cluster", "backup");
            }
            assertNothingReveals(broker, target);

            run(
                    target,
                    0,
                    "link",
                    "alter",
                    "old",
                    "--from",
                    kafka.address(),
                    "--source-config",
                    file(Map.of("security.protocol", "PLAINTEXT")));
            anotherClusterStopsTheLink(kafka, target);
        }
    }

    @Test
    void aLinkRequestsTokensOnlyFromAnAllowedEndpoint() throws Exception {
        try (TestIssuer issuer = new TestIssuer();
                ApacheKafka kafka =
                        ApacheKafka.in(dir.resolve("kafka"))
                                .authorizer()
                                .settings(
                                        "sasl.enabled.mechanisms=OAUTHBEARER",
                                        "super.users=User:ANONYMOUS;User:link",
                                        "connections.max.reauth.ms=2000",
                                        "listener.name.sasl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=unused;")
                                .start();
                BrokerProcess broker =
                        BrokerProcess.in(dir.resolve("mlog/data"))
                                .flag(
                                        "--link-token-endpoints=" + issuer.url() + "/token",
                                        "--log-level=debug");
                Site source = Site.at(kafka.address());
                Site target = Site.at(broker.address())) {
            broker.start();
            source.createTopic("orders", 1);
            source.produce("orders", 0, 5);
            // Kafka's default validator accepts only tokens without a signature.
            String token =
                    Stream.of("{\"alg\":\"none\"}", "{\"sub\":\"link\",\"exp\":4000000000}")
                            .map(part ->
                                    Base64.getUrlEncoder()
                                                    .withoutPadding()
                                                    .encodeToString(
                                                            part.getBytes(StandardCharsets.UTF_8))
                                            + ".")
                            .collect(Collectors.joining());
            secrets.add(token);
            AtomicInteger requests = new AtomicInteger();
            issuer.grants =
                    form -> {
                        requests.incrementAndGet();
                        return "read all".equals(form.get("scope"))
                                ? Map.of("access_token", token, "expires_in", 2)
                                : Map.of("status", 400, "error", "invalid_scope");
                    };
            Map<String, Object> oauth = kafka.login("link");
            oauth.putAll(
                    Map.of(
                            "sasl.mechanism",
                            "OAUTHBEARER",
                            "sasl.login.callback.handler.class",
                            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
                            "sasl.oauthbearer.token.endpoint.url",
                            issuer.url() + "/token?other",
                            "sasl.jaas.config",
                            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId=link clientSecret=\"%s\";"
                                    .formatted(PASSWORD)));
            assertThat(
                            run(
                                    target,
                                    1,
                                    "link",
                                    "create",
                                    "old",
                                    "--yes",
                                    "--source-config",
                                    file(oauth)))
                    .contains("link-token-endpoints");
            assertThat(requests).hasValue(0);

            oauth.put("sasl.oauthbearer.token.endpoint.url", issuer.url() + "/token");
            assertThat(
                            run(
                                    target,
                                    1,
                                    "link",
                                    "create",
                                    "old",
                                    "--yes",
                                    "--source-config",
                                    file(oauth)))
                    .contains("invalid_scope");

            oauth.put("sasl.oauthbearer.scope", "read all");
            run(target, 0, "link", "create", "old", "--yes", "--source-config", file(oauth));
            target.assertCopy(source, "orders");
            int before = requests.get();
            Await.until(Site.LIMIT, "a new token", () -> requests.get() > before);
            assertCopies(source, target);
            run(target, 0, "link", "describe", "old", "--output", "json");
            assertThat(printed + broker.output()).doesNotContain(secrets);
        }
    }

    static IntStream targetSizes() {
        return IntStream.of(3).limit(Scale.of(0, 1));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("targetSizes")
    @Tag("scaled")
    @Timeout(900)
    void everyBrokerOfASecuredTargetDecryptsThePassword(int brokers) throws Exception {
        try (ApacheKafka kafka = ApacheKafka.in(dir.resolve("kafka")).authorizer().tls().start();
                ClusterProcesses cluster = ClusterProcesses.in(dir.resolve("mlog"), brokers);
                Logins logins = Logins.securing(dir.resolve("security"), cluster);
                Site source = Site.at(kafka.address())) {
            cluster.start();
            logins.admit();
            source.createTopic("orders", brokers);
            source.produce("orders", 0, 30);
            for (int group = 0; group < 6; group++) {
                source.commit("billing" + group, "orders", 0, group);
            }
            allow(source, ResourceType.TOPIC, "*", READ, DESCRIBE_CONFIGS, WRITE);
            allow(source, ResourceType.GROUP, "*", READ);
            allow(
                    source,
                    ResourceType.CLUSTER,
                    "kafka-cluster",
                    DESCRIBE_CONFIGS,
                    ALTER,
                    CLUSTER_ACTION);
            String file = file(kafka.login("link", ScramMechanism.SCRAM_SHA_512));
            SecureFiles admin = logins.files();
            String[] create = {"link", "create", "old", "--source-config", file};
            assertThat(Commands.run(Site.LIMIT, admin.as("app").with(create)).err())
                    .containsIgnoringCase("ALTER");
            admin.mlog(create).ok();

            try (Site target = Site.at(cluster.addresses())) {
                target.assertCopy(source, "orders");
                Await.until(Site.LIMIT, "an offset", () -> !target.committed("billing5").isEmpty());
                admin.mlog("link", "verify", "old").ok();

                int controller = new ClusterView(cluster).awaitController(Site.LIMIT, 1);
                cluster.node(controller).kill9();
                source.produce("orders", 30, 60);
                target.awaitCopy(source, "orders");
                admin.mlog("link", "cutover", "old", "--yes").ok();
                target.assertCopy(source, "orders");
                for (int group = 0; group < 6; group++) {
                    assertThat(target.committed("billing" + group)).containsValue((long) group);
                }

                target.produce("orders", 60, 90);
                target.commit("billing0", "orders", 0, 25);
                admin.mlog("link", "rollback", "old", "--yes").ok();
                source.assertCopy(target, "orders");
                assertThat(source.committed("billing0")).containsValue(25L);
            }
            for (int node = 1; node <= brokers; node++) {
                cluster.node(node).kill9();
                assertThat(cluster.node(node).process().output()).doesNotContain(PASSWORD);
            }
            for (Path stored : Folders.files(dir.resolve("mlog"))) {
                assertThat(Files.readString(stored, StandardCharsets.ISO_8859_1).contains(PASSWORD))
                        .as("the password in %s", stored)
                        .isFalse();
            }
        }
    }

    private void wrongSettingsAreExplained(Site target, Map<String, Object> scram)
            throws Exception {
        String jaas = String.valueOf(scram.get("sasl.jaas.config"));
        for (List<String> mistake :
                List.of(
                        List.of(
                                "sasl.jaas.config",
                                jaas.replace(PASSWORD, PASSWORD + "x"),
                                "check the credentials"),
                        List.of("ssl.truststore.location", "", "TLS handshake failed"),
                        List.of(
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "uses security.protocol=SASL_PLAINTEXT"),
                        List.of("sasl.mechanism", "OAUTHBEARER", "token.endpoint.url"))) {
            Map<String, Object> wrong = new HashMap<>(scram);
            wrong.put(mistake.get(0), mistake.get(1));
            assertThat(run(target, 1, "link", "create", "old", "--source-config", file(wrong)))
                    .contains(mistake.get(2));
        }
    }

    private void theReportLeadsToAWorkingLink(Site source, Site target, String file)
            throws Exception {
        String[] create = {"link", "create", "old", "--source-config", file};
        allow(source, ResourceType.TOPIC, "orders", DESCRIBE);
        allow(source, ResourceType.CLUSTER, "kafka-cluster", DESCRIBE);
        assertThat(run(target, 1, create))
                .contains(
                        "lacks READ on these topics of the source: orders",
                        "needs DESCRIBE_CONFIGS on the topic",
                        "lacks DESCRIBE on all topics",
                        "lacks DESCRIBE_CONFIGS on the source cluster",
                        "offsets are not copied: billing");

        allow(source, ResourceType.TOPIC, "*", READ, DESCRIBE_CONFIGS);
        allow(source, ResourceType.GROUP, "*", DESCRIBE);
        allow(source, ResourceType.CLUSTER, "kafka-cluster", DESCRIBE_CONFIGS);
        assertThat(run(target, 1, create))
                .contains(
                        "the source enforces ACLs",
                        "add --yes",
                        "'mlog user set': link",
                        "in this cluster: CN=link",
                        "mlog lacks: delegation tokens\n",
                        "allow.everyone.if.no.acl.found",
                        "secrets/link.key",
                        "lacks ALTER")
                .doesNotContain("problem", "could not be checked", "lacks DESCRIBE");
        run(target, 0, "link", "create", "old", "--source-config", file, "--yes");
        assertThat(run(target, 0, create)).contains("already exists");
        target.assertCopy(source, "orders");
        Await.until(
                Site.LIMIT,
                "the group's offset",
                () -> target.committed("billing").containsValue(3L));
        run(target, 0, "link", "verify", "old");
    }

    private void credentialsSurviveEveryChangeOfTheKey(
            BrokerProcess broker, Site source, Site target) throws Exception {
        run(target, 0, "link", "pause", "old");
        for (String keys : List.of(OLD_KEY, NEW_KEY + "," + OLD_KEY)) {
            restart(broker, keys);
            Await.until(
                    Site.LIMIT,
                    "the new encryption",
                    () ->
                            broker.process()
                                    .output()
                                    .contains("now encrypted with the first cluster key"));
            Files.deleteIfExists(broker.dataDir().resolve("secrets/link.key"));
        }
        run(target, 0, "link", "resume", "old");
        assertCopies(source, target);
        restart(broker, OLD_KEY);
        printed.append(
                target.awaitOutput(
                        "no key that decrypts the credentials of link old", "why", "cluster"));
    }

    private void assertNothingReveals(BrokerProcess broker, Site target) throws Exception {
        run(target, 0, "link", "describe", "old", "--output", "json");
        printed.append(broker.http("/metrics").body());
        broker.stop();
        printed.append(broker.process().output());
        assertThat(printed).doesNotContain(secrets);
        try (Stream<Path> files = Files.walk(dir.resolve("mlog"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .anyMatch(file -> file.startsWith(dir.resolve("mlog/store")))
                    .allSatisfy(file ->
                            assertThat(secrets)
                                    .noneMatch(
                                            Files.readString(file, StandardCharsets.ISO_8859_1)
                                                    ::contains));
        }
        Commands.run(Site.LIMIT, Launch.bin("mlog", "verify", broker.dataDir().toString())).ok();
        broker.start();
    }

    private void anotherClusterStopsTheLink(ApacheKafka kafka, Site target) throws Exception {
        List<Site.Row> copied = target.read("orders", IsolationLevel.READ_COMMITTED);
        kafka.kill9(1);
        try (ApacheKafka other = kafka.replacementIn(dir.resolve("other")).start();
                Site stranger = Site.at(other.address())) {
            stranger.createTopic("orders", 2);
            stranger.createTopic("foreign", 1);
            stranger.produce("orders", 0, 50);

            target.awaitOutput("stopped", "link", "describe", "old");
            assertThat(run(target, 1, "link", "recopy", "old", "--yes"))
                    .contains("belongs to cluster");
            assertThat(target.read("orders", IsolationLevel.READ_COMMITTED)).isEqualTo(copied);
            assertThat(target.admin().listTopics().names().get()).doesNotContain("foreign");
        }
    }

    private void restart(BrokerProcess broker, String clusterKeys) throws Exception {
        broker.stop();
        printed.append(broker.process().output());
        broker.environment("MLOG_CLUSTER_KEY", clusterKeys).start();
    }

    private static void assertCopies(Site source, Site target) throws Exception {
        source.produce("orders", 0, 1);
        target.awaitCopy(source, "orders");
    }

    private Map<String, Object> inKeystore(Map<String, Object> properties) throws Exception {
        KeyFile pem =
                new KeyFile(
                        Files.readAllBytes(
                                Path.of(String.valueOf(properties.get("ssl.keystore.location")))),
                        "");
        CertifiedKey own = pem.keyOf(pem.certificates());
        secrets.add(Base64.getEncoder().encodeToString(own.key().getEncoded()).substring(64, 84));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry(
                "link", own.key(), PASSWORD.toCharArray(), own.chain().toArray(Certificate[]::new));
        try (OutputStream out = Files.newOutputStream(dir.resolve("client.jks"))) {
            store.store(out, PASSWORD.toCharArray());
        }
        properties.putAll(
                Map.of(
                        "ssl.keystore.type",
                        "JKS",
                        "ssl.keystore.location",
                        "client.jks",
                        "ssl.keystore.password",
                        PASSWORD));
        return properties;
    }

    private static void allow(
            Site source, ResourceType type, String name, AclOperation... operations)
            throws Exception {
        for (String user : List.of("link", "CN=link")) {
            source.allow(user, type, name, operations);
        }
    }

    private String file(Map<String, Object> properties) throws IOException {
        return Site.clientFile(Files.createTempFile(dir, "client", ".properties"), properties);
    }

    private String run(Site site, int exit, String... words) throws Exception {
        Ran ran = site.mlog(words);
        String output = ran.out() + ran.err();
        printed.append(output);
        assertThat(ran.exit()).as("%s", output).isEqualTo(exit);
        return output;
    }
}
