package io.mlog.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** The source or the target of a link, Kafka or mlog, as its clients and its operator see it. */
record Site(String address, Admin admin) implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** What a consumer receives, apart from the leader epoch. */
    record Row(
            int partition,
            long offset,
            long timestamp,
            @Nullable String key,
            @Nullable String value,
            String headers) {
        static Row of(ConsumerRecord<byte[], byte[]> record) {
            return new Row(
                    record.partition(),
                    record.offset(),
                    record.timestamp(),
                    record.key() == null ? null : new String(record.key(), UTF_8),
                    record.value() == null ? null : new String(record.value(), UTF_8),
                    Arrays.toString(record.headers().toArray()));
        }
    }

    static Site at(String address) {
        return new Site(address, KafkaClients.admin(address));
    }

    /** A name for a topic, group or link that is not the prefix of another test's name. */
    static String unique(String stem) {
        return "%s-%04d".formatted(stem, NAMES.incrementAndGet());
    }

    /** Writes a file for {@code --source-config}, and returns its path. */
    static String clientFile(Path file, Map<String, Object> values) throws IOException {
        Properties properties = new Properties();
        values.forEach((name, value) -> properties.setProperty(name, value.toString()));
        try (Writer out = Files.newBufferedWriter(file)) {
            properties.store(out, null);
        }
        return file.toString();
    }

    /** Runs a command against this mlog cluster. */
    Ran mlog(String... words) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", words).with("--addrs", address));
    }

    /** Repeats a command until its output contains {@code text}, and returns that output. */
    String awaitOutput(String text, String... words) {
        AtomicReference<String> output = new AtomicReference<>("");
        try {
            Await.until(
                    LIMIT,
                    "'%s' from mlog %s".formatted(text, String.join(" ", words)),
                    () -> {
                        Ran ran = mlog(words);
                        output.set(ran.out() + ran.err());
                        return output.toString().contains(text);
                    });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; it printed:\n" + output, e);
        }
        return output.toString();
    }

    /** Creates a link in this mlog cluster for the topics that match the pattern. */
    void link(String name, Site source, String topics) throws Exception {
        mlog("link", "create", name, "--from", source.address, "--topics", topics).ok();
    }

    /** Creates a topic with configs such as {@code retention.ms=1}, and waits for its leaders. */
    void createTopic(String topic, int partitions, String... configs) throws Exception {
        Map<String, String> values = new HashMap<>();
        for (String config : configs) {
            String[] parts = config.split("=", 2);
            values.put(parts[0], parts[1]);
        }
        NewTopic created = new NewTopic(topic, Optional.of(partitions), Optional.empty());
        admin.createTopics(List.of(created.configs(values))).all().get();
        Await.until(LIMIT, "the leaders of " + topic, () -> ends(topic).size() == partitions);
    }

    /**
     * Writes the numbers from {@code from} up to {@code to}, exclusive, to the partitions in turn.
     */
    void produce(String topic, int from, int to) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = KafkaClients.producer(address, Map.of())) {
            produce(producer, topic, from, to);
        }
    }

    /** The same with a producer of the test. Each number is the key and the value of its record. */
    static void produce(KafkaProducer<byte[], byte[]> producer, String topic, int from, int to)
            throws Exception {
        int partitions = producer.partitionsFor(topic).size();
        List<Future<?>> sent = new ArrayList<>();
        for (int number = from; number < to; number++) {
            byte[] text = Integer.toString(number).getBytes(UTF_8);
            sent.add(producer.send(new ProducerRecord<>(topic, number % partitions, text, text)));
        }
        for (Future<?> acknowledgement : sent) {
            acknowledgement.get();
        }
    }

    /** The high watermark of each partition. */
    Map<TopicPartition, Long> ends(String topic) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        for (var described : admin.describeTopics(List.of(topic)).allTopicNames().get().values()) {
            for (var partition : described.partitions()) {
                latest.put(new TopicPartition(topic, partition.partition()), OffsetSpec.latest());
            }
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(latest)
                .all()
                .get()
                .forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    /** All records of the topic, ordered by partition and offset. */
    List<Row> read(String topic, IsolationLevel isolation) throws Exception {
        List<Row> rows = new ArrayList<>();
        Map<String, Object> settings =
                Map.of("isolation.level", isolation.toString(), "fetch.max.wait.ms", 10);
        try (KafkaConsumer<byte[], byte[]> consumer = KafkaClients.consumer(address, settings)) {
            KafkaClients.readToEnd(
                    consumer, ends(topic).keySet(), record -> rows.add(Row.of(record)));
        }
        rows.sort(Comparator.comparingInt(Row::partition));
        return rows;
    }

    /** Waits until the topic has the same high watermarks here as on the source. */
    void awaitCopy(Site source, String topic) {
        Await.until(
                LIMIT,
                "the copy of " + topic,
                () -> {
                    Map<TopicPartition, Long> expected = source.ends(topic);
                    Map<TopicPartition, Long> actual = ends(topic);
                    if (!actual.equals(expected)) {
                        throw new IllegalStateException(actual + " instead of " + expected);
                    }
                    return true;
                });
    }

    /** Waits for the copy, and compares its records at both isolation levels. */
    void assertCopy(Site source, String topic) throws Exception {
        awaitCopy(source, topic);
        for (IsolationLevel isolation : IsolationLevel.values()) {
            assertThat(read(topic, isolation))
                    .as("%s, %s", topic, isolation)
                    .isEqualTo(source.read(topic, isolation));
        }
    }

    Uuid topicId(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .topicId();
    }

    /** Adds ACLs for a literal name, and waits until they are listed. */
    void allow(String user, ResourceType type, String name, AclOperation... operations)
            throws Exception {
        List<AclBinding> acls =
                Arrays.stream(operations)
                        .map(operation ->
                                new AclBinding(
                                        new ResourcePattern(type, name, PatternType.LITERAL),
                                        new AccessControlEntry(
                                                "User:" + user,
                                                "*",
                                                operation,
                                                AclPermissionType.ALLOW)))
                        .toList();
        admin.createAcls(acls).all().get();
        Await.until(
                LIMIT,
                "the ACLs",
                () -> admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(acls));
    }

    /** Commits an offset for a group without members. */
    void commit(String group, String topic, int partition, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(
                        group,
                        Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    Map<TopicPartition, Long> committed(String group) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, committed) -> offsets.put(partition, committed.offset()));
        return offsets;
    }

    /** The configs that are set for a group. */
    Map<String, String> groupConfigs(String group) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        Map<String, String> values = new HashMap<>();
        for (var config : admin.describeConfigs(List.of(resource)).all().get().values()) {
            config.entries().stream()
                    .filter(each -> each.source() == ConfigSource.DYNAMIC_GROUP_CONFIG)
                    .forEach(each -> values.put(each.name(), each.value()));
        }
        return values;
    }

    /** Closes the client. The cluster continues to run. */
    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
