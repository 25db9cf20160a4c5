package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * MirrorMaker 2, which docs/getting-started/moving-from-kafka.md mentions. The brokers are its
 * source and its target, so it does with them all that it does with two clusters.
 */
final class MirrorRows {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Map<String, String> CONFIGS =
            Map.of(
                    "compression.type", "lz4",
                    "retention.ms", "7000000000",
                    "preallocate", "true",
                    "vendor.config", "theirs");

    private MirrorRows() {}

    static List<Row> rows() {
        return List.of(
                Row.works(
                        Client.CONNECT,
                        "MirrorMaker 2: topics, topic configs, records and committed offsets",
                        MirrorRows::mirror));
    }

    private static void mirror(Stage stage) throws Exception {
        stage.createTopic(new NewTopic(stage.topic(), 2, stage.replicas()).configs(CONFIGS));
        List<String> texts = stage.fill(2, 200);
        stage.admin()
                .alterConsumerGroupOffsets(
                        stage.group(), Map.of(stage.partition(1), new OffsetAndMetadata(200)))
                .all()
                .get();
        String copy = "source." + stage.topic();
        try (Child mirror =
                Child.start(
                        KafkaPrograms.java(
                                "org.apache.kafka.connect.mirror.MirrorMaker",
                                settings(stage).toString()))) {
            try {
                Await.until(
                        LIMIT,
                        "the group's offset is known for the copy",
                        () ->
                                stage.committed(stage.group())
                                        .containsKey(new TopicPartition(copy, 1)));
                Await.until(LIMIT, "all is copied", () -> stage.read(copy, 0).equals(texts));
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + "\n" + mirror.output(), e);
            }
        }
        assertThat(stage.read(copy, 1)).isEqualTo(texts);
        Config copied = stage.configs(ConfigResource.Type.TOPIC, copy);
        CONFIGS.forEach(
                (name, value) -> assertThat(copied.get(name).value()).as(name).isEqualTo(value));
    }

    private static Path settings(Stage stage) throws Exception {
        return Files.write(
                stage.folder().resolve("mirror.properties"),
                List.of(
                        "clusters = source, target",
                        // The default scans every class of every jar, once for each worker.
                        "plugin.discovery = service_load",
                        "source.bootstrap.servers = " + stage.addresses(),
                        "target.bootstrap.servers = " + stage.addresses(),
                        "source->target.enabled = true",
                        "source->target.topics = " + stage.topic(),
                        "source->target.groups = " + stage.group(),
                        "source->target.sync.group.offsets.enabled = true",
                        "sync.group.offsets.interval.seconds = 1",
                        // A listing can miss a group whose coordinator is moving. By default,
                        // MirrorMaker lists the groups again only after ten minutes.
                        "refresh.groups.interval.seconds = 5",
                        "emit.checkpoints.interval.seconds = 1",
                        "replication.factor = " + stage.replicas(),
                        "checkpoints.topic.replication.factor = " + stage.replicas(),
                        "heartbeats.topic.replication.factor = " + stage.replicas(),
                        "offset-syncs.topic.replication.factor = " + stage.replicas(),
                        "config.storage.replication.factor = " + stage.replicas(),
                        "offset.storage.replication.factor = " + stage.replicas(),
                        "status.storage.replication.factor = " + stage.replicas()));
    }
}
