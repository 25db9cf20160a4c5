package io.mlog.systemtests.transcripts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.harness.KafkaConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/**
 * The steps that change topics and write records. The record at offset 7 has key k7 and value v7.
 */
final class TopicSteps implements AutoCloseable {
    private static final int PRODUCE_VERSION = 9;

    private final Context context;
    private final Map<String, KafkaProducer<byte[], byte[]>> transactions = new HashMap<>();

    TopicSteps(Context context) {
        this.context = context;
    }

    static String key(long offset) {
        return "k" + offset;
    }

    void create(Arguments arguments) throws Exception {
        String name = context.topic(arguments);
        int partitions = arguments.number("partitions", 1);
        NewTopic topic = new NewTopic(name, partitions, (short) 1).configs(arguments.configs());
        Uuid id = context.admin().createTopics(List.of(topic)).topicId(name).get();
        context.created(name, id);
        awaitLeaders(name, partitions);
    }

    void addPartitions(Arguments arguments) throws Exception {
        String topic = context.topic(arguments);
        int partitions = arguments.number("partitions", 1);
        context.admin()
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                .all()
                .get();
        awaitLeaders(topic, partitions);
    }

    private void awaitLeaders(String topic, int partitions) throws Exception {
        for (int partition = 0; partition < partitions; partition++) {
            endOffset(new TopicPartition(topic, partition));
        }
    }

    void delete(Arguments arguments) throws Exception {
        String topic = context.topic(arguments);
        context.admin().deleteTopics(List.of(topic)).all().get();
        context.repeat(
                () -> context.admin().listTopics().names().get(), names -> !names.contains(topic));
    }

    void deleteRecords(Arguments arguments) throws Exception {
        RecordsToDelete before = RecordsToDelete.beforeOffset(arguments.number("before", 0));
        context.admin().deleteRecords(Map.of(partition(arguments), before)).all().get();
    }

    /** Writes a record batch of each given size, and returns the offsets. */
    String produce(Arguments arguments) throws Exception {
        TopicPartition partition = partition(arguments);
        long first = endOffset(partition);
        long next = first;
        try (KafkaConnection connection = new KafkaConnection(context.port())) {
            for (int count : Arguments.numbers(arguments.words().getFirst())) {
                append(connection, partition, batch(next, count, arguments));
                next += count;
            }
        }
        return Delivered.range(first, next - 1);
    }

    private static MemoryRecords batch(long first, int count, Arguments arguments) {
        long timestamp =
                System.currentTimeMillis()
                        - Duration.parse(arguments.text("age", "PT0S")).toMillis();
        Header[] headers = {new RecordHeader("own", bytes("header"))};
        String padding = "x".repeat(arguments.number("padding", 0));
        return MemoryRecords.withRecords(
                Compression.of(arguments.text("codec", "none")).build(),
                LongStream.range(first, first + count)
                        .mapToObj(offset ->
                                new SimpleRecord(
                                        timestamp,
                                        bytes(key(offset)),
                                        arguments.is("value", "null")
                                                ? null
                                                : bytes("v" + offset + padding),
                                        headers))
                        .toArray(SimpleRecord[]::new));
    }

    private static void append(
            KafkaConnection connection, TopicPartition partition, MemoryRecords batch)
            throws Exception {
        var data = new PartitionProduceData().setIndex(partition.partition()).setRecords(batch);
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(
                        new TopicProduceData()
                                .setName(partition.topic())
                                .setPartitionData(List.of(data)));
        var response = connection.call(request, PRODUCE_VERSION, ProduceResponseData.class);
        Errors.forCode(
                        response.responses()
                                .iterator()
                                .next()
                                .partitionResponses()
                                .getFirst()
                                .errorCode())
                .maybeThrow();
    }

    /** Writes batches in the named transaction, which it begins if needed. Returns the offsets. */
    String transact(Arguments arguments) throws Exception {
        var producer = transactions.computeIfAbsent(arguments.words().getFirst(), this::begin);
        TopicPartition partition = partition(arguments);
        long first = endOffset(partition);
        long next = first;
        for (int count : Arguments.numbers(arguments.words().get(1))) {
            for (long end = next + count; next < end; next++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        partition.topic(),
                                        partition.partition(),
                                        bytes(key(next)),
                                        bytes("v" + next)));
            }
            producer.flush();
        }
        return Delivered.range(first, endOffset(partition) - 1);
    }

    private KafkaProducer<byte[], byte[]> begin(String name) {
        // Only a flush ends a batch.
        var producer =
                KafkaClients.producer(
                        context.address(),
                        Map.of(
                                "transactional.id",
                                context.name() + "-" + name,
                                "transaction.timeout.ms",
                                600_000,
                                "linger.ms",
                                60_000,
                                "batch.size",
                                1 << 18));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    /** Ends the named transaction, and returns the offset of its marker once that is written. */
    String end(Arguments arguments, boolean commits) throws Exception {
        TopicPartition partition = partition(arguments);
        long marker = endOffset(partition);
        try (var producer =
                Objects.requireNonNull(transactions.remove(arguments.words().getFirst()))) {
            if (commits) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
        return Long.toString(context.repeat(() -> endOffset(partition), end -> end > marker) - 1);
    }

    private TopicPartition partition(Arguments arguments) {
        return new TopicPartition(context.topic(arguments), arguments.number("partition", 0));
    }

    private long endOffset(TopicPartition partition) throws Exception {
        var offsets = context.admin().listOffsets(Map.of(partition, OffsetSpec.latest()));
        return offsets.partitionResult(partition).get().offset();
    }

    /** Every record of a topic, one on each line. */
    String read(Arguments arguments) throws Exception {
        List<String> lines = new ArrayList<>();
        KafkaClients.readRecords(
                context.address(),
                context.topic(arguments),
                record -> {
                    List<String> words = new ArrayList<>();
                    words.add("partition=" + record.partition());
                    words.add("key=" + text(record.key()));
                    words.add("value=" + text(record.value()));
                    // Only mlog adds the topic's ID to dead letters. DeadLetterTopicsTest checks
                    // it.
                    Stream.of(record.headers().toArray())
                            .filter(header -> !header.key().equals("__dlq.errors.topic.id"))
                            .forEach(
                                    header -> words.add(header.key() + "=" + text(header.value())));
                    lines.add(String.join(" ", words));
                });
        // Dead letters of different batches are written in any order.
        return lines.isEmpty()
                ? ShareResponses.NOTHING
                : String.join("\n", lines.stream().sorted().toList());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String text(byte @Nullable [] bytes) {
        if (bytes == null) {
            return "null";
        }
        return bytes.length > 200 ? "(" + bytes.length + " bytes)" : new String(bytes, UTF_8);
    }

    @Override
    public void close() {
        transactions.values().forEach(producer -> producer.close(Duration.ZERO));
    }
}
