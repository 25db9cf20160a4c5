package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.life.ClusterInMemory;
import io.mlog.broker.life.ClusterServices.QuorumNode;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.Setting;
import io.mlog.config.Settings;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.model.Operation;
import io.mlog.model.PeerId;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.services.security.AccessDecision;
import io.mlog.services.security.SecurityReport;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.memory.MemoryFileStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker defaults of topic configs, from a variable or a request to their effect. */
class BrokerDefaultsTest {
    private static final ConfigResource ALL = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String POLICY = "cleanup.policy";
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Map<String, String> PRODUCTION =
            Map.of(
                    "MLOG_CLEANUP_POLICY", "compact",
                    "MLOG_MIN_INSYNC_REPLICAS", "2",
                    "MLOG_DELETE_TOPIC_ENABLE", "false",
                    "MLOG_MESSAGE_TIMESTAMP_TYPE", "LogAppendTime");

    private final ClusterInMemory cluster = new ClusterInMemory();
    private final MemoryFileStore disk = new MemoryFileStore(System::currentTimeMillis);
    private final Map<Setting<?>, String> translated = new HashMap<>();

    @Test
    void variablesApplyToTheFirstTopicsAndOneReplicaAcknowledges() throws Exception {
        Map<String, String> variables = new HashMap<>(PRODUCTION);
        variables.put("MLOG_RETENTION_MS", "9000000");
        translated.put(Settings.RETENTION_MS, "KAFKA_CFG_LOG_RETENTION_MS");
        try (BrokerServer broker = start("a", variables);
                Admin admin = Admin.create(client(broker));
                var producer =
                        new KafkaProducer<>(
                                client(broker), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("own", 1, (short) 1)
                                            .configs(Map.of(MIN_ISR, "2"))))
                    .all()
                    .get();
            for (String topic : List.of("t", "automatic", "own")) {
                var record = new ProducerRecord<>(topic, 0, 5L, "k", "v");
                assertThat(producer.send(record).get().timestamp()).isGreaterThan(5);
                assertThat(described(admin, topic, POLICY).value()).isEqualTo("compact");
                assertThat(described(admin, topic, MIN_ISR).value()).isEqualTo("2");
            }
            assertThat(described(admin, "t", "retention.ms").value()).isEqualTo("9000000");
            assertThatThrownBy(() -> admin.deleteTopics(List.of("t")).all().get())
                    .hasCauseInstanceOf(TopicDeletionDisabledException.class);
            assertThat(findings(broker))
                    .contains("TOO_FEW_REPLICAS", "The same applies to 2 other topics")
                    .doesNotContain("SETTING_IGNORED");
        }
    }

    @Test
    void eachOfKafkasDefaultsCanBeAlteredAndIsASynonym() throws Exception {
        try (BrokerServer broker = start("a", Map.of("MLOG_DELETE_RETENTION_MS", "7"));
                Admin admin = Admin.create(client(broker))) {
            for (var names : ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.entrySet()) {
                String value = described(admin, "t", names.getKey()).value();
                alter(admin, ALL, names.getValue(), value, OpType.SET);
                String source =
                        names.getKey().equals(POLICY) ? "DEFAULT" : "DYNAMIC_DEFAULT_BROKER";
                assertThat(synonyms(admin, names.getKey()))
                        .startsWith("%s_CONFIG %s=%s".formatted(source, names.getValue(), value));
            }
            var one = new ConfigResource(ConfigResource.Type.BROKER, "1");
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
            alter(admin, topic, "delete.retention.ms", "9", OpType.SET);
            alter(admin, one, "compression.type", "lz4", OpType.SET);
            alter(admin, ALL, "log.cleanup.policy", "compact", OpType.APPEND);

            assertThat(synonyms(admin, "delete.retention.ms"))
                    .containsExactly(
                            "DYNAMIC_TOPIC_CONFIG delete.retention.ms=9",
                            "DYNAMIC_DEFAULT_BROKER_CONFIG log.cleaner.delete.retention.ms=7",
                            "STATIC_BROKER_CONFIG log.cleaner.delete.retention.ms=7",
                            "DEFAULT_CONFIG log.cleaner.delete.retention.ms=86400000");
            assertThat(synonyms(admin, "compression.type"))
                    .startsWith("DYNAMIC_BROKER_CONFIG compression.type=lz4");
            assertThat(cluster.image().defaultsInEffect().of(POLICY)).hasValue("delete,compact");
            assertThatThrownBy(() -> alter(admin, one, MIN_ISR, "1", OpType.SET))
                    .hasMessageContaining("cannot be set for one broker");
            assertThatThrownBy(() -> alter(admin, ALL, MIN_ISR, "0", OpType.SET))
                    .hasMessageContaining("from 1 to");
        }
    }

    @Test
    void anEditedValueIsAFindingUntilEveryBrokerWasRestartedWithIt() throws Exception {
        Map<String, String> edited = Map.of("MLOG_COMPRESSION_TYPE", "zstd");
        try (BrokerServer _ = start("a", Map.of())) {
            start("b", Map.of()).close();
        }
        try (BrokerServer a = start("a", edited);
                Admin admin = Admin.create(client(a))) {
            assertThat(described(admin, "t", "compression.type").value()).isEqualTo("producer");
            assertThat(findings(a)).contains("is zstd on a, unset on b; producer applies");

            try (BrokerServer _ = start("b", edited)) {
                a.topics().actedOn(cluster.image().appliedIndex(), LIMIT.toMillis()).get();
                assertThat(described(admin, "t", "compression.type").value()).isEqualTo("zstd");
                assertThat(findings(a)).doesNotContain("SETTINGS_DIFFER");
            }
        }
    }

    @Test
    void kafkasEmptyCleanupPolicyTurnsOffRetention(@TempDir Path dir) throws Exception {
        Path file =
                Files.writeString(
                        dir.resolve("mlog.conf"), "log.cleanup.policy=\nlog.retention.hours=1");
        try (BrokerServer a = start("a", Map.of(), "--config=" + file);
                BrokerServer b = start("b", Map.of());
                Admin admin = Admin.create(client(a))) {
            assertThat(described(admin, "t", POLICY).value()).isEmpty();
            assertThat(findings(b))
                    .contains(
                            "is empty on a, unset on b; empty applies", "--set cleanup-policy=','");

            alter(admin, ALL, "cleanup-policy", ",", OpType.SET);
            assertThat(cluster.image().defaultsInEffect().of(POLICY)).hasValue("");
        }
    }

    @Test
    void theCommandForAnIgnoredEmptyPolicyIsNotAReset() throws Exception {
        bootstrapWithVersion10();
        assertThatThrownBy(() -> start("a", Map.of("MLOG_CLEANUP_POLICY", ",")).close())
                .hasMessageContaining("mlog config --set cleanup-policy=','");
    }

    @Test
    void theCappedMinimumIsNotReportedForTheSchemasTopic() throws Exception {
        try (BrokerServer a = start("a", PRODUCTION, "--create-topics=_schemas:1:1:compact")) {
            assertThat(findings(a))
                    .contains("mlog topic reassign t ")
                    .doesNotContain("other topic");
        }
    }

    @Test
    void anInvalidVariableStopsEveryStartOfANewCluster() throws Exception {
        Map<String, String> invalid = Map.of("MLOG_CLEANUP_POLICY", "compacted");
        assertThatThrownBy(() -> start("a", invalid).close())
                .hasMessageContaining(
                        "'compacted' (from the environment variable MLOG_CLEANUP_POLICY)");
        assertThat(cluster.image().clusterId()).isEmpty();

        start("a", Map.of()).close();
        assertThatThrownBy(() -> start("a", invalid).close())
                .isInstanceOf(ConfigRefusedException.class);
    }

    @Test
    void anUpgradedClusterRejectsNewVariablesUntilADynamicSettingReplacesThem() throws Exception {
        bootstrapWithVersion10();
        translated.put(Settings.RETENTION_MS, "KAFKA_CFG_LOG_RETENTION_MS");
        Map<String, String> variables =
                Map.of("MLOG_CLEANUP_POLICY", "compact", "MLOG_RETENTION_MS", "1");
        assertThatThrownBy(() -> start("a", variables).close())
                .hasMessageContainingAll(
                        "KAFKA_CFG_LOG_RETENTION_MS had no effect",
                        "mlog config --set cleanup-policy=compact");

        try (BrokerServer a = start("a", Map.of("MLOG_RETENTION_MS", "-1"), "--flush-ms=5");
                Admin admin = Admin.create(client(a))) {
            assertThat(cluster.image().defaults().agreed()).containsOnlyKeys("flush-ms");
            alter(admin, ALL, "cleanup-policy", "delete", OpType.SET);
            alter(admin, ALL, "retention-ms", "7000", OpType.SET);
        }
        try (BrokerServer a = start("a", variables);
                Admin admin = Admin.create(client(a))) {
            assertThat(described(admin, "t", "retention.ms").value()).isEqualTo("7000");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommentAfterSuperUsersChangesNoAccessInAnUpgradedCluster(
            boolean upgraded, @TempDir Path dir) throws Exception {
        Path file =
                Files.writeString(
                        dir.resolve("mlog.conf"), "super-users=User:admin # once;User:bob");
        if (upgraded) {
            bootstrapWithVersion10();
            assertThatThrownBy(() -> start("a", Map.of(), "--config=" + file).close())
                    .hasMessageContainingAll("line 1", "was a part of super-users");
            return;
        }
        try (BrokerServer broker = start("a", Map.of(), "--config=" + file)) {
            assertThat(Stream.of("User:admin", "User:bob"))
                    .filteredOn(user ->
                            broker.access()
                                            .decide(
                                                    new SecurityReport.Attempt(
                                                            user,
                                                            "127.0.0.1",
                                                            Operation.READ,
                                                            ResourceType.TOPIC,
                                                            "t"),
                                                    List.of())
                                            .cause()
                                    == AccessDecision.Cause.SUPER_USER)
                    .containsExactly("User:admin");
        }
    }

    private void bootstrapWithVersion10() throws Exception {
        String id = new TopicId(7, 8).toString();
        try (DataDirectory directory =
                DataDirectory.open(disk, Path.of("/srv/a"), 0, Clock.systemUTC(), new Random(1))) {
            directory.claim(id, "a");
            var peer = new PeerId("a", directory.directoryId());
            var node =
                    new QuorumNode(
                            directory.root(), peer, id, cluster.raftAddress(), true, Map::of);
            try (var log = cluster.openMetadata(node, _ -> {}, _ -> {}).log()) {
                log.submit(new MetadataCommand.CreateCluster(id, 10)).get();
            }
        }
    }

    private BrokerServer start(String node, Map<String, String> variables, String... more)
            throws IOException {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.addAll(List.of("--node-id=" + node, "--rpc-port=0", "--data-dir=/srv/" + node));
        flags.add(node.equals("a") ? "--create-topics=t" : "--peer=127.0.0.1:1");
        return BrokerServer.start(
                BrokerConfig.read(flags, variables, translated),
                new BrokerServer.Host(disk, cluster, Sockets.PORTABLE, _ -> {}));
    }

    private static Map<String, Object> client(BrokerServer broker) {
        return Map.of("bootstrap.servers", broker.clientAddress().toString());
    }

    private static void alter(
            Admin admin, ConfigResource resource, String name, String value, OpType type)
            throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), type);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    private static ConfigEntry described(Admin admin, String topic, String name) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var options = new DescribeConfigsOptions().includeSynonyms(true);
        var configs = admin.describeConfigs(List.of(resource), options).all().get();
        return Objects.requireNonNull(configs.get(resource)).get(name);
    }

    private static List<String> synonyms(Admin admin, String name) throws Exception {
        return described(admin, "t", name).synonyms().stream()
                .map(each -> "%s %s=%s".formatted(each.source(), each.name(), each.value()))
                .toList();
    }

    private static String findings(BrokerServer broker) throws IOException {
        String request = "{\"id\":1,\"type\":\"ListFindings\"}";
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), broker.clientAddress().port())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.length());
            out.writeBytes(request);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
        }
    }
}
