package io.mlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeBroker.Verdict;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.RpcRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A running producer follows a change of the topic's {@code key.partitioner}. */
@Timeout(60)
class ReroutingTest {
    private static final int PARTITIONS = 5;
    private static final int KEYS = 23;

    /** Partition 3 with CRC-32, and another with murmur2. */
    private static final String MOVING =
            IntStream.range(0, 100)
                    .mapToObj(number -> "k" + number)
                    .filter(key -> partition(KeyPartitioner.CRC32, key, PARTITIONS) == 3)
                    .filter(key -> partition(KeyPartitioner.MURMUR2, key, PARTITIONS) != 3)
                    .findFirst()
                    .orElseThrow();

    private final FakeLogs logs = new FakeLogs().topic("t", PARTITIONS);
    private volatile KeyPartitioner enforced = KeyPartitioner.ANY;
    private FakeBroker broker;
    private ProducerClient producer;

    @BeforeEach
    void start() throws IOException {
        broker = new FakeBroker(logs);
        broker.script(this::serve);
        ConnectionConfig connection =
                ConnectionConfig.builder()
                        .addresses(List.of(broker.address()))
                        .backoff(Duration.ofMillis(1), Duration.ofMillis(20))
                        .build();
        producer =
                ProducerClient.connect(
                        ProducerConfig.builder().connection(connection).maxBatchRecords(7).build());
    }

    @AfterEach
    void stop() throws IOException {
        producer.close();
        broker.close();
    }

    @Test
    void everyRecordIsStoredOnceAndEachKeyKeepsItsOrder() {
        AtomicInteger batches = new AtomicInteger();
        broker.script(request -> {
            if (request instanceof ProduceBatch.Request && batches.incrementAndGet() == 30) {
                enforced = KeyPartitioner.CRC32;
            }
            return serve(request);
        });

        List<CompletableFuture<Acknowledged>> sent = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            sent.add(producer.send("t", NewRecord.of("k" + i % KEYS, Integer.toString(i))));
        }
        producer.flush();

        assertThat(sent).allMatch(CompletableFuture::isDone);
        List<List<String>> stored =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(index -> logs.values(new TopicPartition("t", index)))
                        .toList();
        assertThat(stored.stream().mapToInt(List::size).sum()).isEqualTo(3000);
        for (int i = 0; i < 3000; i++) {
            Acknowledged where = sent.get(i).join();
            int partition = where.partition().partition();
            assertThat(stored.get(partition).get((int) where.offset())).isEqualTo("" + i);
            Acknowledged before = i < KEYS ? null : sent.get(i - KEYS).join();
            if (before != null && before.partition().equals(where.partition())) {
                assertThat(where.offset()).isGreaterThan(before.offset());
            } else if (before != null || i >= 3000 - KEYS) {
                assertThat(partition)
                        .isEqualTo(partition(KeyPartitioner.CRC32, "k" + i % KEYS, PARTITIONS));
            }
        }
    }

    @Test
    void partitionsThatWereAddedBeforeThePartitionerAreUsed() {
        producer.send("t", NewRecord.of("first")).join();
        logs.addPartition("t");
        enforced = KeyPartitioner.MURMUR2;

        for (int i = 0; i < KEYS; i++) {
            assertThat(
                            producer.send("t", NewRecord.of("k" + i, "v"))
                                    .join()
                                    .partition()
                                    .partition())
                    .isEqualTo(partition(KeyPartitioner.MURMUR2, "k" + i, PARTITIONS + 1));
        }
    }

    @Test
    void aPartitionThatTheApplicationChoseIsNotChanged() {
        TopicPartition chosen = producer.send("t", NewRecord.of(MOVING, "old")).join().partition();
        enforced = KeyPartitioner.CRC32;

        var hashed = producer.send("t", NewRecord.of(MOVING, "hashed"));
        var pinned = producer.send(chosen, NewRecord.of(MOVING, "pinned"));

        assertThatThrownBy(pinned::join).hasMessageContaining("belongs elsewhere");
        assertThat(hashed.join().partition().partition()).isEqualTo(3);
    }

    @Test
    void aBatchThatMayBeStoredIsNotStoredInASecondPartition() {
        AtomicInteger batches = new AtomicInteger();
        broker.script(request -> {
            int number = request instanceof ProduceBatch.Request ? batches.incrementAndGet() : 0;
            if (number == 2) {
                enforced = KeyPartitioner.CRC32;
            }
            return number == 1 ? new Verdict.ServeAndDrop() : serve(request);
        });

        assertThatThrownBy(producer.send("t", NewRecord.of(MOVING, "v"))::join)
                .hasMessageContaining("may have been stored");
        assertThat(logs.values(new TopicPartition("t", 3))).isEmpty();
    }

    @Test
    void aRecordThatIsInvalidForAnotherReasonFails() {
        broker.script(request ->
                request instanceof ProduceBatch.Request
                        ? FakeBroker.answer(ErrorCode.INVALID_RECORD, "no schema")
                        : new Verdict.Serve());

        assertThatThrownBy(producer.send("t", NewRecord.of("k", "v"))::join)
                .hasMessageContaining("no schema");
        assertThat(broker.received(ProduceBatch.Request.class)).hasSize(1);
    }

    /** Describes the topic with its partitioner, and rejects misplaced keys. */
    private Verdict serve(RpcRequest<?> request) {
        KeyPartitioner partitioner = enforced;
        if (partitioner == KeyPartitioner.ANY) {
            return new Verdict.Serve();
        }
        var topic =
                (DescribeTopic.Response)
                        logs.serve(new DescribeTopic.Request("t", false), broker.address())
                                .orElseThrow();
        if (request instanceof DescribeTopic.Request) {
            return new Verdict.Answer(
                    new DescribeTopic.Response(
                            "t",
                            topic.topicId(),
                            1,
                            List.of(),
                            topic.partitions(),
                            Optional.empty(),
                            Optional.of(partitioner.configValue())));
        }
        boolean misplaced =
                request instanceof ProduceBatch.Request produce
                        && produce.records().stream()
                                .flatMap(record -> Stream.ofNullable(record.key()))
                                .map(key ->
                                        partition(
                                                partitioner, key.utf8(), topic.partitions().size()))
                                .anyMatch(right -> right != produce.partition().orElseThrow());
        return misplaced
                ? FakeBroker.answer(ErrorCode.INVALID_RECORD, "a key belongs elsewhere")
                : new Verdict.Serve();
    }

    private static int partition(KeyPartitioner partitioner, String key, int partitions) {
        return partitioner.partition(key.getBytes(UTF_8), partitions);
    }
}
