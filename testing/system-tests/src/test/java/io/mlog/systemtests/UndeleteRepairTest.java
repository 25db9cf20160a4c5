package io.mlog.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mlog.admin.Inspector;
import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A deleted topic comes back although its kept directories are incomplete. */
final class UndeleteRepairTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** Each record fills a segment. */
    private static final int RECORDS = 3;

    private static final int RECORD_BYTES = 600_000;

    @AutoClose private static TestCluster cluster;
    @AutoClose private static AdminClient admin;

    enum Fault {
        FIRST_MISSING,
        MIDDLE_MISSING,
        LAST_MISSING,
        ALL_MISSING,
        FLIPPED_BIT
    }

    private record Deleted(String name, TopicId id, int leader) {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.in(directory, 3);
        cluster.start();
        admin = AdminClient.connect(cluster.addresses().split(",", -1));
    }

    @ParameterizedTest
    @EnumSource
    void theFormerLeaderIsRepairedFromTheIntactReplicas(Fault fault) throws Exception {
        Deleted topic = fillAndDelete(fault.name());
        inject(fault, topic, topic.leader());

        assertThat(undelete(topic).warnings()).isEmpty();

        assertComplete(topic);
    }

    @Test
    void replicasThatLackDifferentSegmentsRepairEachOther() throws Exception {
        Deleted topic = fillAndDelete("different");
        inject(Fault.FIRST_MISSING, topic, topic.leader());
        inject(Fault.MIDDLE_MISSING, topic, topic.leader() % 3 + 1);
        inject(Fault.LAST_MISSING, topic, (topic.leader() + 1) % 3 + 1);

        assertThat(undelete(topic).warnings()).isEmpty();

        assertComplete(topic);
    }

    @Test
    void thePlanNamesTheOffsetsThatNoReplicaHas() throws Exception {
        Deleted topic = fillAndDelete("lost");
        for (int node : cluster.nodes()) {
            inject(Fault.FLIPPED_BIT, topic, node);
            inject(Fault.FIRST_MISSING, topic, node);
        }

        assertThat(plan(topic).warnings())
                .singleElement()
                .asString()
                .contains("no reachable broker has an intact copy of the offsets 0 to 1");
    }

    @Test
    void theUndeletionAndTheFindingsSayHowLongRetentionSparesTheTopic() throws Exception {
        Deleted topic = fillAndDelete("spared");
        assertThat(plan(topic).notes()).singleElement().asString().contains("for 24 hours");

        assertThat(undelete(topic).notes()).singleElement().asString().contains("spared until 20");

        cluster.awaitConverged();
        assertThat(new Inspector(admin).findings("spared"))
                .filteredOn(finding -> finding.cause().equals("RETENTION_GRACE"))
                .singleElement()
                .matches(finding -> finding.sentence().contains("spared until 20"));
    }

    @Test
    void theFindingsAndTheListNoticeThatAllFilesAreGone() throws Exception {
        Deleted topic = fillAndDelete("gone");
        for (int node : cluster.nodes()) {
            inject(Fault.ALL_MISSING, topic, node);
        }

        assertThat(admin.deletedTopics().list(Optional.of("gone")).entries())
                .singleElement()
                .matches(ListDeletedTopics.Entry::lost);
        Await.until(
                LIMIT,
                "a survey that finishes in time",
                () ->
                        catchThrowable(() -> new Inspector(admin).findings("gone"))
                                .getMessage()
                                .contains("No record can be brought back"));
    }

    private static Deleted fillAndDelete(String name) throws Exception {
        admin.createTopic(
                name, 1, 3, Map.of("segment.bytes", "1048576", "retention.ms", "604800000"));
        try (var producer = KafkaClients.producer(cluster.addresses(), Map.of())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(name, value(i).getBytes(UTF_8))).get();
            }
        }
        cluster.awaitConverged();
        var topic = new Deleted(name, admin.describeTopic(name).topicId(), cluster.leader(1, name));
        admin.deleteTopic(name);
        // Every broker has moved its directory when it responds.
        assertThat(plan(topic).warnings()).isEmpty();
        return topic;
    }

    private static String value(int index) {
        return "<" + Integer.toString(index).repeat(RECORD_BYTES) + ">";
    }

    private static void inject(Fault fault, Deleted topic, int node) throws IOException {
        UUID id = new UUID(topic.id().mostSignificantBits(), topic.id().leastSignificantBits());
        List<Path> segments = segments(cluster.node(node).dataDir().resolve(id + "-0.kept"));
        assertThat(segments).hasSize(RECORDS);
        switch (fault) {
            case FIRST_MISSING -> Files.delete(segments.getFirst());
            case MIDDLE_MISSING -> Files.delete(segments.get(1));
            case LAST_MISSING -> Files.delete(segments.getLast());
            case ALL_MISSING -> {
                for (Path each : segments) {
                    Files.delete(each);
                }
            }
            case FLIPPED_BIT -> {
                byte[] bytes = Files.readAllBytes(segments.get(1));
                bytes[bytes.length / 2] ^= 1;
                Files.write(segments.get(1), bytes);
            }
        }
    }

    private static List<Path> segments(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
                    .sorted()
                    .toList();
        }
    }

    private static UndeleteTopic.Response plan(Deleted topic) {
        return admin.deletedTopics().planUndelete(topic.name(), Optional.empty(), Optional.empty());
    }

    private static UndeleteTopic.Response undelete(Deleted topic) {
        return admin.deletedTopics().undelete(plan(topic));
    }

    /** Clients read every record, and every replica has them in its files. */
    private static void assertComplete(Deleted topic) throws Exception {
        List<String> expected = IntStream.range(0, RECORDS).mapToObj(i -> value(i)).toList();
        Await.until(LIMIT, "a leader", () -> plan(topic).waitingFor().isEmpty());
        List<Integer> read = new ArrayList<>();
        KafkaClients.readAll(
                cluster.addresses(),
                topic.name(),
                value -> read.add(expected.indexOf(new String(value, UTF_8))));
        assertThat(read).containsExactly(0, 1, 2);
        for (int node : cluster.nodes()) {
            Path directory = cluster.node(node).dataDir().resolve(topic.name() + "-0");
            Await.until(LIMIT, "all records in " + directory, () -> hasAll(directory, expected));
        }
    }

    private static boolean hasAll(Path directory, List<String> values) {
        StringBuilder text = new StringBuilder();
        try {
            for (Path segment : segments(directory)) {
                text.append(new String(Files.readAllBytes(segment), UTF_8));
            }
        } catch (IOException _) {
            return false; // The repair is replacing a file.
        }
        return values.stream().allMatch(value -> text.indexOf(value) >= 0);
    }
}
