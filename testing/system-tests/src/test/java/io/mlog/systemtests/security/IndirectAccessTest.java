package io.mlog.systemtests.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.client.ClientSettings;
import io.mlog.fixtures.Await;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.Finding;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What wide or misspelled ACLs do not allow. Kafka's clients are anonymous here, and may write all
 * topics and read all groups. The certificate {@code billing} may write {@code pay-eu}.
 */
@Timeout(300)
final class IndirectAccessTest {
    private static final TopicPartition SCHEMAS = new TopicPartition("_schemas", 0);
    private static final String BILLING = "CN=billing,O=shop";
    private static final String AS_PRINTED = "O = shop, CN = billing";

    private static OpenSsl openssl;
    private static BrokerProcess broker;
    private static AdminClient admin;
    private static AdminClient anonymous;
    private static AdminClient billing;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        openssl = OpenSsl.in(directory);
        broker =
                BrokerProcess.in(directory.resolve("data"))
                        .inSmallContainer()
                        .flag(
                                "--tls=optional",
                                "--login=optional",
                                "--acls=on",
                                "--cluster-key=a-key-of-22-characters-or-more",
                                "--super-users=User:CN=admin,O=shop;User:O = shop, CN = root",
                                "--tls-ca=" + openssl.file("ca.pem"),
                                "--tls-certificate=" + openssl.file("admin.pem"),
                                "--tls-key=" + openssl.file("admin.key"));
        for (String name : List.of("admin", "billing")) {
            openssl.issue(
                    name, "ec -pkeyopt ec_paramgen_curve:P-256", "serverAuth,clientAuth", "ca", 2);
            Files.write(
                    directory.resolve(name + ".conf"),
                    List.of(
                            "addrs=" + broker.address(),
                            "tls-ca=" + openssl.file("ca.pem"),
                            "tls-certificate=" + openssl.file(name + ".pem"),
                            "tls-key=" + openssl.file(name + ".key")));
        }
        broker.start();
        admin = connect("admin");
        billing = connect("billing");
        anonymous = AdminClient.connect(broker.address());
        admin.createTopic("pay", 1, 1, Map.of("schema.validation", "id"));
        admin.createTopic("pay-eu");
        admin.alterAcls(
                List.of(
                        write(BILLING, "pay-eu", true),
                        forAll(Operation.WRITE, ResourceType.TOPIC),
                        forAll(Operation.CREATE, ResourceType.TOPIC),
                        forAll(Operation.WRITE, ResourceType.TRANSACTIONAL_ID),
                        forAll(Operation.READ, ResourceType.GROUP)),
                List.of());
        assertThatThrownBy(() -> anonymous.createTopic("_schemas"))
                .hasMessageContaining("cleanup.policy=compact");
        assertThatThrownBy(() -> anonymous.produce(SCHEMAS, NewRecord.of("first use")))
                .hasMessageContaining("_schemas");
        anonymous.createTopic("_schemas", 1, 1, Map.of("cleanup.policy", "compact"));
        assertThat(register(admin, "pay-value").body()).contains("\"id\":1,");
    }

    @AfterAll
    static void stop() throws Exception {
        try (BrokerProcess stopped = broker) {
            List.of(admin, anonymous, billing).forEach(AdminClient::close);
            stopped.assertFitsSmallContainer();
        }
    }

    @Test
    void writeOnAllTopicsChangesNoSchema() throws Exception {
        NewRecord tombstone =
                new NewRecord(Bytes.of(version("pay-value", 1).key()), null, List.of());

        try (var plain = KafkaClients.producer(broker.address(), Map.of());
                var transactional =
                        KafkaClients.producer(broker.address(), Map.of("transactional.id", "t"))) {
            assertThatThrownBy(plain.send(version("pay-value", 1))::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            transactional.initTransactions();
            transactional.beginTransaction();
            assertThatThrownBy(transactional.send(version("pay-value", 1))::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        assertThatThrownBy(() -> anonymous.produce(SCHEMAS, tombstone))
                .hasMessageContaining(
                        "mlog acl add --user ANONYMOUS --operation WRITE --topic _schemas");
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI uri =
                    URI.create(
                            "http://" + broker.address() + "/v1/topics/_schemas/records?key=junk");
            HttpRequest post =
                    HttpRequest.newBuilder(uri)
                            .header("content-type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString("{}"))
                            .build();
            assertThat(http.send(post, HttpResponse.BodyHandlers.ofString()).body())
                    .contains("--operation WRITE --topic _schemas");
        }
        assertThatThrownBy(() -> anonymous.deleteRecords(SCHEMAS, 1))
                .hasMessageContaining("not allowed");
        assertThatThrownBy(() ->
                        anonymous.alterTopic("_schemas", Map.of("retention.ms", Optional.of("1"))))
                .hasMessageContaining("not allowed");

        assertThat(admin.schemas().call("GET", "/schemas/ids/1/schema", "").body())
                .isEqualTo("\"int\"");
        awaitAudit("refused", "WRITE\",\"on\":\"topic _schemas");
    }

    @Test
    void aMirrorAddsAndRepeatsSchemasAndDeletesThemWithAnAclByName() throws Exception {
        List<Acl> byName = List.of(write("ANONYMOUS", "_schemas", true));
        try (var mirror =
                KafkaClients.producer(
                        broker.address(), Map.of("batch.size", 500, "compression.type", "gzip"))) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                sent.add(mirror.send(version("copy" + i % 50, 100 + i % 50)));
            }
            for (int i = 0; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset())
                        .isEqualTo(sent.getFirst().get().offset() + i);
            }
            awaitAudit("changed", "write offsets " + sent.getFirst().get().offset());

            admin.alterAcls(byName, List.of());
            var deleted =
                    mirror.send(
                            new ProducerRecord<>("_schemas", version("copy0", 100).key(), null));
            awaitAudit("changed", "write offsets " + deleted.get().offset());
        } finally {
            admin.alterAcls(List.of(), byName);
        }

        assertThat(admin.schemas().call("GET", "/subjects", "").body())
                .contains("copy49")
                .doesNotContain("copy0");
    }

    @Test
    void writeOnOneTopicRegistersNoSchemaForAnother() {
        assertThat(register(billing, "pay-eu").body())
                .contains("40301", "--operation WRITE --topic pay");
        assertThat(register(billing, "pay-eu-value").status()).isEqualTo(200);
        assertThat(register(anonymous, "pay-shop.Payment").status()).isEqualTo(200);
    }

    @Test
    void aSubjectThatIsOlderThanTheTopicThatAcceptsItIsAFinding() {
        admin.createTopic("ship-eu");
        register(admin, "ship-eu");
        admin.createTopic("ship", 1, 1, Map.of("schema.validation", "id"));

        Await.eventually(() -> findings().contains("the subject 'ship-eu'"));
        admin.schemas().call("DELETE", "/subjects/ship-eu", "");
        admin.schemas().call("DELETE", "/subjects/ship-eu?permanent=true", "");
        assertThat(findings()).doesNotContain("ship-eu");
    }

    @Test
    void aConsumerInTheGroupOfRegistriesBlocksNoRegistration() {
        try (var consumer =
                KafkaClients.consumer(
                        broker.address(),
                        Map.of("group.id", "schema-registry", "group.protocol", "consumer"))) {
            consumer.subscribe(List.of("absent"));
            Await.eventually(() ->
                    consumer.poll(Duration.ofMillis(50)).isEmpty()
                            && consumer.groupMetadata().generationId() > 0);

            assertThat(register(admin, "orders-value").status()).isEqualTo(200);
        }
    }

    @Test
    void aSubjectAsOpenSslPrintsItGetsTheSpellingThatMatches() throws Exception {
        for (String command :
                List.of(
                        "acl add --deny --operation write --topic pay-eu",
                        "quota set --producer-byte-rate 1")) {
            Ran rejected = mlog(command, AS_PRINTED);
            assertThat(rejected.exit()).isNotZero();
            assertThat(rejected.err()).contains("use '" + BILLING + "'");
        }

        mlog("acl add --deny --operation write --topic pay-eu", BILLING).ok();
        assertThatThrownBy(
                        () -> billing.produce(new TopicPartition("pay-eu", 0), NewRecord.of("x")))
                .hasMessageContaining("not allowed");
        mlog("acl remove --deny --operation write --topic pay-eu", BILLING).ok();
    }

    @Test
    void aStoredMisspellingIsAFindingUntilItIsRemoved() throws Exception {
        admin.setUser(AS_PRINTED, "a SCRAM user may have any name");
        admin.alterAcls(List.of(write(AS_PRINTED, "pay", false)), List.of());
        mlog("quota set --producer-byte-rate 1", AS_PRINTED).ok();
        admin.deleteUser(AS_PRINTED);

        assertThat(findings())
                .contains(
                        "The ACLs for '%s' match no client: use '%s'"
                                .formatted(AS_PRINTED, BILLING),
                        "use 'CN=root,O=shop'");
        mlog("acl remove --deny --operation write --topic pay", AS_PRINTED).ok();
        assertThat(findings()).contains("mlog quota remove --user 'User:" + AS_PRINTED);
        mlog("quota remove", "User:" + AS_PRINTED).ok();
        assertThat(findings()).doesNotContain(AS_PRINTED);
    }

    private static String findings() {
        return new Inspector(admin)
                .survey().findings().stream().map(Finding::sentence).toList().toString();
    }

    private static void awaitAudit(String outcome, String what) {
        String line =
                "%s\",\"who\":\"User:ANONYMOUS\",\"from\":\"127.0.0.1\",\"what\":\"%s"
                        .formatted(outcome, what);
        Await.eventually(line, () -> broker.process().output().contains(line));
    }

    private static ProducerRecord<byte[], byte[]> version(String subject, int id) {
        return new ProducerRecord<>(
                "_schemas",
                "{\"keytype\":\"SCHEMA\",\"subject\":\"%s\",\"version\":1,\"magic\":1}"
                        .formatted(subject)
                        .getBytes(UTF_8),
                "{\"id\":%d,\"schema\":\"\\\"string\\\"\"}".formatted(id).getBytes(UTF_8));
    }

    private static CallSchemaRegistry.Response register(AdminClient client, String subject) {
        return client.schemas()
                .call("POST", "/subjects/" + subject + "/versions", "{\"schema\":\"\\\"int\\\"\"}");
    }

    private static Acl write(String user, String topic, boolean allow) {
        return new Acl(
                ResourceType.TOPIC, topic, false, "User:" + user, Acl.ANY, Operation.WRITE, allow);
    }

    private static Acl forAll(Operation operation, ResourceType type) {
        return new Acl(type, Acl.ANY, false, "User:ANONYMOUS", Acl.ANY, operation, true);
    }

    private static Ran mlog(String command, String user) throws Exception {
        return Commands.run(
                Duration.ofMinutes(2),
                Launch.bin("mlog", command.split(" ", -1))
                        .with("--user", user, "--client-config", openssl.file("admin.conf")));
    }

    private static AdminClient connect(String name) {
        return AdminClient.connect(
                ClientSettings.read(Path.of(openssl.file(name + ".conf"))).builder().build());
    }
}
