package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.ClusterProcesses;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code mlog support-bundle} with real brokers. */
@Timeout(240)
class SupportBundleTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String KEY = "PLANTEDclusterKey0123456789";

    @TempDir private Path dir;

    @Test
    void aBundleIsPrivateAndHasNoSecretsOrRecordContents() throws Exception {
        Path password = Files.writeString(dir.resolve("password"), "PLANTEDpassword");
        try (BrokerProcess broker = BrokerProcess.in(dir.resolve("data"))) {
            broker.flag("--node-id", "one")
                    .flag("--log-level", "debug")
                    .flag("--login", "optional")
                    .flag("--super-users", "User:ANONYMOUS")
                    .flag("--cluster-key", KEY)
                    .flag("--metrics-token", "PLANTEDmetricsToken")
                    .flag("--plain-without-tls")
                    .flag(
                            "--oauth-keys",
                            "https://u:PLANTEDurl@127.0.0.1:"
                                    + broker.raftPort()
                                    + "/k?k=PLANTEDquery")
                    .flag("--oauth-issuer", "issuer")
                    .flag("--oauth-audience", "mlog")
                    .start();
            // First, because the broker limits its warnings about one client address.
            produceInvalidRecord(broker);
            mlog(broker, "user", "set", "alice", "--new-password-file", password.toString()).ok();
            mlog(
                    broker,
                    "topic",
                    "list",
                    "--login",
                    "PLANTEDtypo",
                    "--password-file",
                    password.toString());
            mlog(broker, "quota", "set", "--client-id", KEY, "--producer-byte-rate", "1000").ok();

            for (String planted :
                    List.of(KEY, "PLANTEDtypo", "cannot load the keys", "PLANTEDrecord")) {
                Await.eventually(
                        () -> planted + " in " + broker.process().output(),
                        () -> broker.process().output().contains(planted));
            }
            assertThat(broker.process().output()).doesNotContain("PLANTEDurl", "PLANTEDquery");

            Map<String, String> files = bundle(broker, "all.zip", "30s");

            assertThat(files).allSatisfy((_, text) -> assertThat(text).doesNotContain("PLANTED"));
            assertThat(files.get("summary.txt")).contains("Nothing is missing");
            assertThat(files.get("brokers/one/log.txt"))
                    .contains("orders-0: INVALID_RECORD: (redacted)", "alice");
            assertThat(files.get("brokers/one/threads.txt")).contains("\"main\"", "Mlog.main");
            assertThat(files.get("brokers/one/metrics.txt")).contains("mlog_metadata_term");
            assertThat(files.get("brokers/one/settings.txt"))
                    .containsPattern("log-level +start +debug");
            assertThat(Files.getPosixFilePermissions(dir.resolve("all.zip")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));

            assertThat(mlog(broker, "support-bundle", password.toString()).err())
                    .contains("already exists");
            assertThat(password).hasContent("PLANTEDpassword");
        }
    }

    @Test
    void aBundleIsCollectedWithoutAQuorumAndNamesWhatIsMissing() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.in(dir, 3)) {
            cluster.node(1).inJvm();
            cluster.start();
            cluster.node(2).pause();
            cluster.node(3).kill9();

            Map<String, String> files = bundle(cluster.node(1), "outage.zip", "3s");

            assertThat(files).containsKeys("brokers/node-1/log.txt", "brokers/node-1/settings.txt");
            assertThat(files.get("summary.txt"))
                    .contains(
                            "node-2/: the broker did not respond",
                            "node-3/: the broker did not respond");
            assertThat(files.get("findings.jsonl")).contains("node-3");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "optional"})
    void aStartingBrokerReturnsDiagnosticsOnlyWithoutSecurity(String login) throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(dir.resolve("data"));
                BrokerProcess absent = BrokerProcess.in(dir.resolve("absent"));
                Child _ =
                        Child.start(
                                broker.flag("--peer", absent.gossipAddress())
                                        .flag("--cluster-key", KEY)
                                        .flag("--login", login)
                                        .launch())) {
            Await.until(
                    LIMIT,
                    "the wait for the peer",
                    () -> broker.http("/ready").body().contains("waiting to join"));

            String response =
                    JsonRpc.call(
                            broker.rpcPort(),
                            "{\"id\":1,\"type\":\"DescribeDiagnostics\",\"part\":\"log\"}");

            assertThat(response).contains(login.equals("off") ? "\"gzip\"" : "NOT_READY");
            if (login.equals("off")) {
                assertThat(bundle(broker, "starting.zip", "2s").keySet())
                        .anyMatch(name -> name.endsWith("/threads.txt"));
            }
        }
    }

    /** With acks=0, the broker logs the validation error, which quotes the record. */
    private void produceInvalidRecord(BrokerProcess broker) throws Exception {
        Path schema =
                Files.writeString(
                        dir.resolve("order.json"),
                        "{\"type\":\"object\",\"additionalProperties\":false}");
        mlog(broker, "schema", "register", "orders-value", schema.toString()).ok();
        mlog(broker, "topic", "create", "orders", "--config", "schema.validation=full").ok();
        try (var producer =
                KafkaClients.producer(
                        broker.address(), Map.of("acks", "0", "enable.idempotence", false))) {
            producer.send(
                            new ProducerRecord<>(
                                    "orders",
                                    "PLANTEDkey".getBytes(UTF_8),
                                    "\0\0\0\0\1{\"PLANTEDrecord\":\"PLANTEDvalue\"}"
                                            .getBytes(UTF_8)))
                    .get();
            Await.until(LIMIT, "the rejection", () -> broker.process().output().contains("acks=0"));
        }
    }

    private Map<String, String> bundle(BrokerProcess broker, String name, String timeout)
            throws Exception {
        Path file = dir.resolve(name);
        mlog(broker, "support-bundle", file.toString(), "--timeout", timeout).ok();
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                files.put(
                        entry.getName().replace("mlog-support/", ""),
                        new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        return files;
    }

    private static Ran mlog(BrokerProcess broker, String... words) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", words).with("-b", broker.address()));
    }
}
