package io.mlog.shares.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.ProduceCommand;
import io.mlog.shares.Steps;
import io.mlog.shares.TestBroker;
import io.mlog.shares.TestLog;
import io.mlog.shares.TestRecords;
import io.mlog.shares.cluster.DeadLetterRules;
import io.mlog.shares.cluster.Leaders;
import io.mlog.shares.cluster.ShareContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterTopicsTest {
    private static final String ENABLE = TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG;
    private static final TopicPartition SOURCE = new TopicPartition("jobs", 5);

    private final Steps steps = new Steps();
    private final TestRecords records = new TestRecords(steps);
    private final TestLog log = records.log(SOURCE);
    private final TestBroker broker = new TestBroker(1);
    private final ShareContext context = broker.context(records, steps);
    private final DeadLetterTopics topics =
            new DeadLetterTopics(context, new Leaders(context), Runnable::run);
    private String topic = "dlq.jobs";
    private boolean waits;

    DeadLetterTopicsTest() {
        broker.topic(topic, 3, 1, 0, Map.of(ENABLE, "true"));
    }

    @AfterEach
    void nothingIsLeftOpen() {
        assertThat(records.leftOpen()).isZero();
        assertThat(broker.usedBytes()).isZero();
    }

    @Test
    void aDeadLetterHasKafkasHeadersAndNoCopyByDefault() throws ReflectiveOperationException {
        assertThat(write(false, 7, 7).join()).isEqualTo(7);

        ProduceCommand command = records.produced.getFirst();
        assertThat(command.acks()).isEqualTo(Acks.ALL);
        assertThat(command.partitions().getFirst().partition())
                .isEqualTo(new TopicPartition(topic, 2));
        assertThat(copies()).containsExactly("7");
        assertThat(written().getFirst().headers())
                .extracting(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .containsExactly(
                        kafkasHeader("TOPIC") + "=jobs",
                        kafkasHeader("PARTITION") + "=5",
                        kafkasHeader("OFFSET") + "=7",
                        kafkasHeader("GROUP") + "=g",
                        kafkasHeader("DELIVERY_COUNT") + "=3",
                        kafkasHeader("MESSAGE") + "=rejected",
                        "__dlq.errors.topic.id=" + TestBroker.idOf("jobs"));
    }

    @Test
    void aDeadLetterIsNotStampedByTheSystemClock() {
        write(false, 7, 7).join();

        assertThat(written().getFirst().timestamp()).isEqualTo(TestBroker.RECORD_TIME_MS);
    }

    private static Object kafkasHeader(String name) throws ReflectiveOperationException {
        var field =
                Class.forName(
                                "org.apache.kafka.server.share.dlq.ShareGroupDLQStateManager$ProduceRequestHandler",
                                false,
                                DeadLetterTopics.class.getClassLoader())
                        .getField("HEADER_DLQ_ERRORS_" + name);
        field.setAccessible(true);
        return field.get(null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void theWantedRecordsAreCopiedFromTheirBatches(String codec) {
        log.compression = Compression.of(codec).build();
        log.append(4, 4, 4);

        assertThat(write(true, 1, 1, 3, 4, 10, 10).join()).isEqualTo(10);

        assertThat(copies()).containsExactly("1 k1 v1", "3 k3 v3", "4 k4 v4", "10 k10 v10");
    }

    @Test
    void deadLettersFollowThePartitionerOfTheirTopic() {
        topic = "dlq.keyed";
        broker.raiseLevel(MetadataLevel.KEYED_TOPICS);
        broker.topic(topic, 3, 1, 0, Map.of(ENABLE, "true", "key.partitioner", "crc32"));
        log.append(12);

        for (long next = 0; next < 12; ) {
            next = write(true, next, 11).join() + 1;
        }

        assertThat(records.produced)
                .allSatisfy(command -> {
                    var part = command.partitions().getFirst();
                    assertThat(MemoryRecords.readableRecords(part.batches()).records())
                            .extracting(record -> KeyPartitioner.CRC32.partition(record.key(), 3))
                            .containsOnly(part.partition().partition());
                });
        assertThat(copies()).hasSize(12).doesNotHaveDuplicates();
    }

    @Test
    void aRecordWhoseCodecCannotBeLoadedIsRetriedInsteadOfLosingItsValue() {
        var ranges = List.of(new DeadLetters.Range(0, 0, 3, "rejected"));
        var letters = new DeadLetters("g", SOURCE, TopicId.ZERO, topic, true, false, false, ranges);
        var failure = new MlogException(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, "no zstd");

        assertThatThrownBy(() -> new DeadLetterBatch(letters, 1_000, 0).failed(1, failure))
                .isSameAs(failure);
    }

    @Test
    void deletedAndCompactedRecordsAndMarkersGetOnlyHeaders() {
        log.append(2, 1, 2);
        log.appendInTransaction(1, 1);
        log.endTransaction(1, true);
        log.deleteBefore(2);
        log.compact(3, 4);

        write(true, 1, 6).join();

        assertThat(copies()).containsExactly("1", "2 k2 v2", "3", "4", "5 k5 v5", "6");
    }

    @Test
    void aBatchEndsAtTheTopicsLimitAndATooLargeRecordIsLeftOut() {
        broker.topic(topic, 1, 1, 0, Map.of(ENABLE, "true", "max.message.bytes", "1000"));
        log.append(1);
        log.valueBytes = 2_000;
        log.append(1);

        assertThat(write(true, 0, 1).join()).isZero();
        assertThat(write(true, 1, 1).join()).isEqualTo(1);

        assertThat(copies()).containsExactly("0 k0 v0", "1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void aRecordThatFitsOnlyWhenCompressedKeepsItsValue(String codec) {
        waits = codec.equals("none");
        log.compression = Compression.of(codec).build();
        log.valueBytes = 2_000_000;
        log.append(1);

        write(true, 0, 0).join();

        assertThat(written().getFirst().valueSize()).isGreaterThanOrEqualTo(2_000_000);
        assertThat(records.produced.getFirst().partitions().getFirst().batches().remaining())
                .isLessThan(1 << 20);
    }

    @Test
    void aGroupThatWaitsNeverLeavesOutATooLargeRecord() {
        broker.topic(topic, 1, 1, 0, Map.of(ENABLE, "true", "max.message.bytes", "400"));
        log.valueBytes = 500_000;
        log.append(1);
        waits = true;

        assertThat(failure())
                .hasMessageContaining("mlog topic alter dlq.jobs --config max.message.bytes=");
        assertThat(records.produced).isEmpty();
    }

    @Test
    void aHugeRangeIsWrittenInBoundedBatches() {
        long last = write(false, 0, 1_000_000_000).join();

        assertThat(written()).hasSize((int) last + 1);
        assertThat(records.produced.getFirst().partitions().getFirst().batches().remaining())
                .isBetween(DeadLetterBatch.ENOUGH_BYTES, DeadLetterBatch.ENOUGH_BYTES + 1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "other,does not begin with 'dlq.'",
        "dlq.missing,does not exist",
        "dlq.closed,does not have the topic config",
        "dlq.tiny,too small even for the headers"
    })
    void aMisconfiguredTopicIsAPermanentErrorThatNamesTheCause(String name, String cause) {
        broker.topic("other", 1, 1, 0, Map.of(ENABLE, "true"));
        broker.topic("dlq.closed", 1, 1, 0, Map.of());
        broker.topic("dlq.tiny", 1, 1, 0, Map.of(ENABLE, "true", "max.message.bytes", "10"));
        topic = name;

        assertThat(failure())
                .isInstanceOf(UnusableTopicException.class)
                .hasMessageContaining(cause);
        assertThat(records.produced).isEmpty();
    }

    @Test
    void aMissingTopicIsCreatedIfTheBrokerAllowsIt() {
        broker.rules = new DeadLetterRules("dlq.", true, 1 << 20);
        topic = "dlq.new";

        write(false, 0, 0).join();

        assertThat(context.image().topic(topic).orElseThrow().configs())
                .containsEntry(ENABLE, "true");
        assertThat(copies()).containsExactly("0");
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER,false",
        "REQUEST_TIMED_OUT,false",
        "STORAGE_ERROR,false",
        "INVALID_RECORD,true"
    })
    void onlyARejectionOfTheRecordsIsPermanent(ErrorCode error, boolean permanent) {
        log.append(1);
        records.produceError = error;

        assertThat(failure() instanceof UnusableTopicException).isEqualTo(permanent);
    }

    @Test
    void aSourceThatCannotBeReadYetIsATemporaryError() {
        assertThat(((MlogException) failure()).code()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
        log.error = ErrorCode.NOT_LEADER;
        assertThat(((MlogException) failure()).code()).isEqualTo(ErrorCode.NOT_LEADER);
        assertThat(records.produced).isEmpty();
    }

    private Throwable failure() {
        return write(!topic.equals("dlq.tiny"), 0, 0).exceptionNow();
    }

    /** The offsets are pairs of a first and a last one. */
    private CompletableFuture<Long> write(boolean copy, long... offsets) {
        List<DeadLetters.Range> ranges =
                IntStream.range(0, offsets.length / 2)
                        .mapToObj(at ->
                                new DeadLetters.Range(
                                        offsets[2 * at], offsets[2 * at + 1], 3, "rejected"))
                        .toList();
        return topics.write(
                new DeadLetters(
                        "g", SOURCE, TestBroker.idOf("jobs"), topic, copy, false, waits, ranges));
    }

    private List<Record> written() {
        List<Record> all = new ArrayList<>();
        for (ProduceCommand command : records.produced) {
            MemoryRecords.readableRecords(command.partitions().getFirst().batches())
                    .records()
                    .forEach(all::add);
        }
        return all;
    }

    /** The source offset of each dead letter, and its key and value if it has them. */
    private List<String> copies() {
        return written().stream()
                .map(record -> {
                    Header offset = record.headers()[2];
                    return new String(offset.value(), UTF_8)
                            + (record.hasKey() ? " " + Utils.utf8(record.key()) : "")
                            + (record.hasValue() ? " " + Utils.utf8(record.value()) : "");
                })
                .toList();
    }
}
