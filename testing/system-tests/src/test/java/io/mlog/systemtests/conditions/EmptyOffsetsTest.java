package io.mlog.systemtests.conditions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.ShareConsumer;
import io.mlog.fixtures.Await;
import io.mlog.model.AppendHeaders;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.systemtests.clients.NodeModules;
import io.mlog.systemtests.conditions.CheckedWriter.Write;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.PythonSpeaker;
import io.mlog.systemtests.harness.SharedBroker;
import io.mlog.systemtests.harness.Tools;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every client reads past the empty offsets of duplicates, also while the log ends with them. */
@Timeout(600)
final class EmptyOffsetsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** Each letter is a record's ID and value, and each word is a batch. */
    private static final String FIRST_BATCHES = "a a ab bcb ab aa dd eab";

    private static final String LATER_BATCHES = "e ab f";
    private static final List<String> FIRST = List.of("a", "b", "c", "d", "e");
    private static final List<String> ALL = List.of("a", "b", "c", "d", "e", "f");

    private final String address = SharedBroker.get().address();

    EmptyOffsetsTest() throws Exception {}

    /** Programs that print the values of a topic, and end after the sixth. */
    enum Reader {
        KCAT,
        KAFKA_PYTHON,
        KAFKAJS,
        PLATFORMATIC,
        MLOG
    }

    private Launch launch(Reader reader, String topic) throws Exception {
        String count = Integer.toString(ALL.size());
        return switch (reader) {
            case KCAT -> {
                Tools.requireOrSkip("kcat");
                yield Launch.of("kcat", "-C", "-b", address, "-t", topic, "-q", "-u", "-c", count);
            }
            case KAFKA_PYTHON -> {
                PythonSpeaker python = new PythonSpeaker(PythonSpeaker.Library.KAFKA_PYTHON);
                python.requireOrSkip();
                yield python.script("read", address, topic, count).env("PYTHONUNBUFFERED", "1");
            }
            case KAFKAJS -> {
                NodeModules.requireOrSkip();
                yield NodeModules.node("kafkajs.cjs", "group", address, topic, topic, count);
            }
            case PLATFORMATIC -> {
                NodeModules.requireOrSkip();
                yield NodeModules.node(
                        "platformatic.mjs", "group-classic", address, topic, topic, count);
            }
            case MLOG -> mlog("consume", topic, "--max", count);
        };
    }

    @ParameterizedTest
    @EnumSource(Reader.class)
    void aWaitingConsumerReadsEachRecordOnce(Reader reader) throws Exception {
        String topic = "empty-offsets-" + reader;
        Launch launch = launch(reader, topic);
        create(topic);
        try (Child consumer = Child.start(launch)) {
            consumer.out().awaitLine(LIMIT, "the first records", FIRST.getLast()::equals);

            send(topic, LATER_BATCHES);

            assertThat(consumer.awaitExit(LIMIT)).as(consumer.output()).isZero();
            consumer.out().awaitEnd(LIMIT);
            assertThat(consumer.out().text().lines()).isEqualTo(ALL);
        }
    }

    @Test
    void readersReachTheEndAndAGroupThereHasNoLag() throws Exception {
        Tools.requireOrSkip("kcat");
        String topic = "empty-offsets-end";
        create(topic);
        for (String more : List.of("", "a bc")) {
            send(topic, more);
            assertThat(KafkaClients.readAll(address, topic))
                    .map(value -> new String(value, UTF_8))
                    .isEqualTo(FIRST);
            assertThat(run(mlog("consume", topic, "--until-end")).lines()).isEqualTo(FIRST);
            assertThat(run(Launch.of("kcat", "-C", "-b", address, "-t", topic, "-e", "-q")).lines())
                    .isEqualTo(FIRST);
        }

        try (AdminClient admin = AdminClient.connect(address)) {
            long committed = 14; // librdkafka commits the offset after the last record.
            for (boolean recordsOnly : List.of(true, false)) {
                var request =
                        new DescribeLag.Request(
                                List.of(new PartitionOffset(topic, 0, committed)), recordsOnly);
                DescribeLag.Lag lag = admin.call(request).lags().getFirst();
                assertThat(lag.end()).isGreaterThan(committed);
                assertThat(lag.records()).isZero();
            }
        }
    }

    @Test
    void shareGroupsFinishTheEmptyOffsets() throws Exception {
        String topic = "empty-offsets-queue";
        create(topic);
        int end = send(topic, "a bc").size() + FIRST_BATCHES.replace(" ", "").length();
        for (String group : List.of(topic + "-kafka", topic + "-mlog")) {
            run(mlog("config", "--group", group, "--set", "share.auto.offset.reset=earliest"));
        }
        List<String> ofKafka = new ArrayList<>();
        List<String> ofMlog = new ArrayList<>();
        try (Admin admin = KafkaClients.admin(address);
                var kafka =
                        KafkaClients.shareConsumer(address, Map.of("group.id", topic + "-kafka"));
                ShareConsumer mlog =
                        ShareConsumer.connect(
                                ConnectionConfig.builder().addresses(address).build(),
                                topic + "-mlog",
                                topic)) {
            kafka.subscribe(List.of(topic));
            Await.until(
                    LIMIT,
                    "both groups to reach the end",
                    () -> {
                        kafka.poll(Duration.ofMillis(100))
                                .forEach(record -> ofKafka.add(new String(record.value(), UTF_8)));
                        var records = mlog.poll(Duration.ofMillis(100), 100);
                        records.forEach(each -> ofMlog.add(each.record().value().utf8()));
                        mlog.acknowledge(records, ShareAcknowledge.Action.ACCEPT);
                        return startOffset(admin, topic + "-kafka", topic) == end
                                && startOffset(admin, topic + "-mlog", topic) == end;
                    });
        }
        assertThat(ofKafka).isEqualTo(FIRST);
        assertThat(ofMlog).isEqualTo(FIRST);
    }

    private static long startOffset(Admin admin, String group, String topic) throws Exception {
        var offset =
                admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(group)
                        .get()
                        .get(new TopicPartition(topic, 0));
        return offset == null ? -1 : offset.startOffset();
    }

    @Test
    void aKafkaProducerLearnsTheOriginalOffsetOfALoneDuplicateAndContinuesAfterAConflict()
            throws Exception {
        String topic = "empty-offsets-results";
        create(topic);
        assertThat(send(topic, "b bg")).containsExactly(3L, 17L, 18L);
        try (var producer = KafkaClients.producer(address, Map.of())) {
            Future<RecordMetadata> conflict =
                    producer.send(new Write(topic, "b", "", AppendHeaders.ABSENT, null).forKafka());

            assertThatThrownBy(conflict::get)
                    .cause()
                    .isInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("the last record of its key has offset 3");
            assertThat(
                            producer.send(new Write(topic, "b", "", "3", null).forKafka())
                                    .get()
                                    .offset())
                    .isEqualTo(19);
        }
    }

    private void create(String topic) throws Exception {
        run(mlog("topic", "create", topic, "--partitions", "1", "--keyed"));
        send(topic, FIRST_BATCHES);
    }

    /** Returns the offsets that the producer reports. */
    private List<Long> send(String topic, String batches) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer =
                KafkaClients.producer(address, Map.of("linger.ms", 60_000))) {
            for (String batch : batches.split(" ", -1)) {
                batch.chars()
                        .mapToObj(Character::toString)
                        .forEach(id ->
                                sent.add(
                                        producer.send(
                                                new Write(topic, id, id, null, id).forKafka())));
                producer.flush();
            }
        }
        List<Long> offsets = new ArrayList<>();
        for (Future<RecordMetadata> each : sent) {
            offsets.add(each.get().offset());
        }
        return offsets;
    }

    private Launch mlog(String... arguments) {
        return Launch.bin("mlog", arguments).env("MLOG_ADDRS", address);
    }

    private static String run(Launch launch) throws Exception {
        return Commands.run(LIMIT, launch).ok().out();
    }
}
