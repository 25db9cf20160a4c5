package io.mlog.systemtests.clients;

import static io.mlog.systemtests.clients.SerializerProcess.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.clients.SchemaExample.Format;
import io.mlog.systemtests.clients.SerializerCalls.Serialized;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * What the clients do with the topics, groups and schemas of a lost cluster. Each scenario is a row
 * on the source, where topics are tiered by default, and a row of the same name after the restore.
 * CI runs each scenario with only one or two clients.
 */
final class RestoredRows {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int COUNT = 20;
    private static final long AFTER_GAP = COUNT + (1L << 30);
    private static final long EMPTY_START = 1_000_000_000_000L;
    private static final List<String> OLD = words("old");
    private static final List<String> NEW = words("new");

    /**
     * The state of a topic and its group.
     *
     * @param committed the group's offset in the source
     * @param remaining the old records that the group still has to read
     */
    private record Start(
            String what, boolean tiered, OptionalLong committed, List<String> remaining) {}

    private static final List<Start> STARTS =
            List.of(
                    new Start("reads across the gap", true, OptionalLong.empty(), OLD),
                    new Start("resumes its group", true, OptionalLong.of(7), OLD.subList(7, COUNT)),
                    new Start(
                            "resumes at a lost offset",
                            true,
                            OptionalLong.of(COUNT + 7),
                            List.of()),
                    new Start("reads an emptied topic", false, OptionalLong.of(7), List.of()));

    final List<Row> onSource = new ArrayList<>();
    final List<Row> afterRestore = new ArrayList<>();
    final Set<String> untiered = new HashSet<>();

    RestoredRows() {
        for (GroupReader reader : GroupReader.all()) {
            if (Matrix.IS_FULL
                    || reader.client() == Client.JAVA
                    || reader.client() == Client.KCAT) {
                STARTS.forEach(start -> add(reader, start));
            }
        }
        add(
                Client.STREAMS,
                "restores its state",
                stage -> countsAgain(stage, 1),
                stage -> countsAgain(stage, 2));
        List<Serializer> serializers = List.of(Serializer.values());
        for (Serializer client : serializers.subList(0, Scale.of(1, serializers.size()))) {
            add(
                    client.client(),
                    "uses a restored schema",
                    stage -> serializes(stage, client),
                    stage -> deserializes(stage, client));
        }
    }

    private void add(GroupReader reader, Start start) {
        String topic =
                add(
                        reader.client(),
                        reader.protocol() + " protocol, " + start.what,
                        stage -> prepare(stage, reader, start),
                        stage -> consumes(stage, reader, start));
        if (!start.tiered) {
            untiered.add(topic);
        }
    }

    /** Returns the name of the scenario's topic. */
    private String add(Client client, String what, Check before, Check after) {
        onSource.add(Row.works(client, what, before));
        afterRestore.add(Row.works(client, what, after));
        return onSource.getLast().name();
    }

    private static void prepare(Stage stage, GroupReader reader, Start start) throws Exception {
        stage.createTopic(
                new NewTopic(stage.topic(), 1, stage.replicas())
                        .configs(Map.of("remote.storage.enable", Boolean.toString(start.tiered))));
        produce(stage, OLD);
        if (reader.usesShareGroup()) {
            ShareGroup.of(stage).configure(Map.of());
        }
        if (start.committed.isPresent()) {
            commit(stage, reader, start.committed.getAsLong());
        }
    }

    private static void commit(Stage stage, GroupReader reader, long offset) throws Exception {
        if (reader.usesShareGroup()) {
            stage.admin()
                    .alterShareGroupOffsets(stage.group(), Map.of(stage.partition(0), offset))
                    .all()
                    .get();
        } else {
            stage.admin()
                    .alterConsumerGroupOffsets(
                            stage.group(),
                            Map.of(stage.partition(0), new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    private static void consumes(Stage stage, GroupReader reader, Start start) throws Exception {
        long end = produce(stage, NEW);
        assertThat(end).isEqualTo((start.tiered ? AFTER_GAP : EMPTY_START) + COUNT);
        List<String> expected = new ArrayList<>(start.remaining);
        expected.addAll(NEW);

        assertThat(reader.read().values(stage, expected.size())).isEqualTo(expected);

        if (reader.usesShareGroup()) {
            Await.until(LIMIT, "the start offset " + end, () -> shareStartOffset(stage) == end);
        } else {
            assertThat(stage.committed(stage.group())).containsEntry(stage.partition(0), end);
        }
    }

    private static long shareStartOffset(Stage stage) throws Exception {
        return Objects.requireNonNull(ShareGroup.of(stage).offsets().get(stage.partition(0)))
                .startOffset();
    }

    /** The application keeps its counts in memory, so the second one needs the changelog. */
    private static void countsAgain(Stage stage, int count) throws Exception {
        WordCounts words =
                count == 1
                        ? WordCounts.onNewTopics(stage, "classic")
                        : new WordCounts(stage, "classic");
        words.write("word");
        try (Child application = words.start()) {
            Await.until(
                    WordCounts.LIMIT,
                    count + " counts",
                    () -> stage.read(words.output(), 0).size() >= count);
            WordCounts.stop(application);
        }
        assertThat(stage.read(words.output(), 0)).hasSize(count).endsWith(Integer.toString(count));
    }

    private static void serializes(Stage stage, Serializer client) throws Exception {
        try (SchemaTopic topic = SchemaTopic.create(stage)) {
            topic.produce(topic.client(client).serialize(SchemaExample.orders(Format.AVRO), false));
        }
    }

    /** The serializer gets the source's schema ID again, so it writes the same bytes. */
    private static void deserializes(Stage stage, Serializer client) throws Exception {
        SchemaExample orders = SchemaExample.orders(Format.AVRO);
        try (SchemaTopic topic = new SchemaTopic(stage)) {
            List<Serialized> old = SchemaTopic.serialized(List.of(topic.fetch(0), topic.fetch(1)));
            SerializerCalls calls = topic.client(client);

            assertThat(calls.deserialize(orders, old)).isEqualTo(JSON.readTree(orders.values()));
            assertThat(SchemaTopic.serialized(topic.produce(calls.serialize(orders, false))))
                    .isEqualTo(old);
        }
    }

    /** Returns the log end offset. */
    private static long produce(Stage stage, List<String> values) throws Exception {
        long end = 0;
        try (var producer = KafkaClients.producer(stage.addresses(), Map.of("linger.ms", 0))) {
            for (String value : values) {
                end =
                        producer.send(new ProducerRecord<>(stage.topic(), Stage.bytes(value)))
                                        .get()
                                        .offset()
                                + 1;
            }
        }
        return end;
    }

    private static List<String> words(String prefix) {
        return IntStream.range(0, COUNT).mapToObj(i -> prefix + i).toList();
    }
}
