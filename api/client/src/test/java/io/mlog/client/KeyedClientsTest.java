package io.mlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.rpc.FakeBroker;
import io.mlog.fixtures.rpc.FakeBroker.Verdict;
import io.mlog.fixtures.rpc.FakeLogs;
import io.mlog.model.Acks;
import io.mlog.model.AppendHeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.InitProducer;
import io.mlog.protocol.LookUpKey;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.RpcRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conditions, IDs and lookups, against a broker that fails every condition on offset 999. */
final class KeyedClientsTest {
    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final NewRecord RECORD = NewRecord.of("k", "v");
    private static final RecordHeader FAILING =
            new RecordHeader(AppendHeaders.IF_OFFSET, Bytes.utf8("999"));

    private final FakeLogs logs = new FakeLogs().topic("t", 1);
    @AutoClose private final FakeBroker broker = new FakeBroker(logs);
    private volatile Optional<String> partitioner = Optional.of("murmur2");

    KeyedClientsTest() throws IOException {
        script(_ -> new Verdict.Serve());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 4, 5, 6})
    void aFailedConditionFailsOnlyItsOwnRecord(long seed) {
        Random faults = new Random(seed);
        broker.script(request ->
                switch (seed == 0 ? 9 : faults.nextInt(10)) {
                    case 0 -> new Verdict.Drop();
                    case 1 -> FakeBroker.answer(ErrorCode.NOT_LEADER, "not here");
                    case 2 ->
                            respond(request, _ -> new Verdict.Serve()) instanceof Verdict.Serve
                                    ? new Verdict.ServeAndDrop()
                                    : new Verdict.Drop();
                    default -> respond(request, _ -> new Verdict.Serve());
                });
        Random random = new Random(seed);
        List<String> stored = new ArrayList<>();
        List<CompletableFuture<Long>> outcomes = new ArrayList<>();
        List<Long> expected = new ArrayList<>();
        try (ProducerClient producer = producer(it -> it.maxBatchRecords(9).bufferBytes(8192))) {
            for (int i = 0; i < 300; i++) {
                NewRecord record = NewRecord.of("k", "v" + i);
                int kind = random.nextInt(12);
                outcomes.add(
                        producer.send(
                                        "t",
                                        kind == 0
                                                ? record.ifOffset(999)
                                                : kind == 1 ? record.ifAbsent() : record)
                                .thenApply(Acknowledged::offset)
                                .exceptionally(
                                        e -> codeOf(e) == ErrorCode.CONDITION_FAILED ? -1L : -2L));
                expected.add(kind == 0 ? -1L : stored.size());
                if (kind != 0) {
                    stored.add("v" + i);
                }
            }
            producer.flush();
            assertThat(outcomes.stream().map(it -> it.getNow(-3L))).isEqualTo(expected);
        }
        assertThat(logs.values(T0)).isEqualTo(stored);
    }

    @Test
    void failedConditionsUseUpNoProducerIds() {
        try (ProducerClient producer = producer(it -> it)) {
            for (int i = 0; i < 5; i++) {
                assertThatThrownBy(producer.send("t", RECORD.ifOffset(999))::join)
                        .satisfies(
                                e -> assertThat(codeOf(e)).isEqualTo(ErrorCode.CONDITION_FAILED));
                assertThat(producer.send("t", RECORD).join().offset()).isEqualTo(i);
            }
        }
        assertThat(broker.received(InitProducer.Request.class)).hasSize(1);
    }

    @Test
    void aDuplicateIsAcknowledgedWithTheOriginalOffset() {
        var response =
                new ProduceBatch.Response(0, 40, 42, List.of(new ProduceBatch.Duplicate(1, 7, 0)));
        script(request ->
                request instanceof ProduceBatch.Request
                        ? new Verdict.Answer(response)
                        : new Verdict.Serve());
        try (ProducerClient producer =
                producer(it -> it.linger(Duration.ofSeconds(20)).maxBatchRecords(3))) {
            assertThat(producer.send("t", List.of(RECORD, RECORD.withId("p"), RECORD)).join())
                    .containsExactly(
                            new Acknowledged(T0, 40),
                            new Acknowledged(T0, 7, true),
                            new Acknowledged(T0, 42));
        }
    }

    @Test
    void aRecordIsNotSentToALeaderThatMayIgnoreItsHeaders() {
        partitioner = Optional.empty();
        try (ProducerClient producer = producer(it -> it)) {
            for (NewRecord record : List.of(RECORD.ifAbsent(), RECORD.withId("p"))) {
                assertThatThrownBy(() -> producer.send("t", record))
                        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_CONFIG)
                        .hasMessageContaining("mlog topic alter t --keyed");
            }
            assertThat(logs.values(T0)).isEmpty();

            partitioner = Optional.of("murmur2");
            assertThat(producer.send("t", RECORD.ifAbsent()).join().offset()).isZero();
        }
    }

    @Test
    void aConditionNeedsAKeyAndAnIdempotentProducer() {
        try (ProducerClient producer = producer(it -> it);
                ProducerClient plain = producer(it -> it.idempotent(false))) {
            assertThatThrownBy(() -> producer.send("t", NewRecord.of("v").ifAbsent()))
                    .hasMessageContaining("needs a key");
            assertThatThrownBy(() -> plain.send("t", RECORD.ifAbsent()))
                    .hasMessageContaining("needs an idempotent producer");
        }
    }

    @Test
    void aSingleRequestReportsNoConflictThatMayBeWithItsOwnFirstAttempt() {
        Queue<ErrorCode> errors =
                new ArrayDeque<>(List.of(ErrorCode.NOT_LEADER, ErrorCode.CONDITION_FAILED));
        script(request ->
                request instanceof ProduceBatch.Request
                        ? FakeBroker.answer(errors.remove(), "scripted")
                        : new Verdict.Serve());
        try (AdminClient admin = AdminClient.connect(connection())) {
            assertThatThrownBy(
                            admin.records().produce(T0, List.of(RECORD.ifAbsent()), Acks.ALL)::join)
                    .satisfies(e -> assertThat(codeOf(e)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT))
                    .hasMessageContaining("may or may not have been applied");
        }
    }

    @Test
    void lookupsGoStraightToTheLeaderOfTheKeysPartition() throws IOException {
        partitioner = Optional.of("crc32");
        logs.topic("t", 12);
        int partition = KeyPartitioner.CRC32.partition(Bytes.utf8("k").toByteArray(), 12);
        try (FakeBroker leader = new FakeBroker(logs);
                KeyClient keys = KeyClient.connect(connection())) {
            logs.leader(new TopicPartition("t", partition), Optional.of(leader.address()));
            var tombstone = new FetchedRecord(5, 0, Bytes.utf8("k"), null, List.of());
            leader.script(_ ->
                    new Verdict.Answer(
                            new LookUpKey.Response(
                                    partition, List.of(tombstone), Optional.empty())));

            assertThat(keys.latest("t", "k")).isEmpty();
            assertThat(keys.history("t", "k", 0).map(ConsumedRecord::offset)).containsExactly(5L);
            assertThat(broker.received()).hasSize(1);

            leader.script(_ -> FakeBroker.answer(ErrorCode.UNKNOWN_TYPE, "unknown request type"));
            assertThatThrownBy(() -> keys.latest("t", "k"))
                    .hasFieldOrPropertyWithValue("code", ErrorCode.UNSUPPORTED_VERSION);
        }
    }

    @Test
    void theCurrentValuesAreReadOnePageAtATime() {
        logs.topic("t", 2);
        script(request ->
                request instanceof LookUpKey.Request lookUp
                        ? new Verdict.Answer(page(lookUp))
                        : new Verdict.Serve());
        try (KeyClient keys = KeyClient.connect(connection())) {
            Iterator<ConsumedRecord> values = keys.currentValues("t").iterator();
            assertThat(values.next().offset()).isZero();
            assertThat(broker.received(LookUpKey.Request.class))
                    .filteredOn(request -> request.page().isPresent())
                    .hasSize(1);
            assertThat(values)
                    .toIterable()
                    .map(record -> record.partition().partition() + "@" + record.offset())
                    .containsExactly("0@2", "1@0", "1@2");
        }
    }

    /** Each partition has three pages, of which the second is empty. */
    private static LookUpKey.Response page(LookUpKey.Request request) {
        long from = request.page().map(LookUpKey.Page::from).orElse(2L);
        var record = new FetchedRecord(from, 0, Bytes.EMPTY, Bytes.EMPTY, List.of());
        return new LookUpKey.Response(
                request.partition().orElse(0),
                from == 1 ? List.of() : List.of(record),
                Optional.of(new LookUpKey.Page(from + 1, OptionalLong.of(3), 1))
                        .filter(_ -> from < 2));
    }

    private void script(Function<RpcRequest<?>, Verdict> otherwise) {
        broker.script(request -> respond(request, otherwise));
    }

    private Verdict respond(RpcRequest<?> request, Function<RpcRequest<?>, Verdict> otherwise) {
        if (request instanceof ProduceBatch.Request batch
                && batch.records().stream().anyMatch(it -> it.headers().contains(FAILING))) {
            return FakeBroker.answer(ErrorCode.CONDITION_FAILED, "the key has changed");
        }
        if (request instanceof DescribeTopic.Request
                && logs.serve(request, broker.address()).orElseThrow()
                        instanceof DescribeTopic.Response topic) {
            return new Verdict.Answer(
                    new DescribeTopic.Response(
                            topic.topic(),
                            topic.topicId(),
                            1,
                            List.of(),
                            topic.partitions(),
                            Optional.empty(),
                            partitioner));
        }
        return otherwise.apply(request);
    }

    private static ErrorCode codeOf(Throwable failure) {
        return ((MlogException) MlogException.causeOf(failure)).code();
    }

    private ProducerClient producer(UnaryOperator<ProducerConfig.Builder> changes) {
        return ProducerClient.connect(
                changes.apply(ProducerConfig.builder().connection(connection())).build());
    }

    private ConnectionConfig connection() {
        return ConnectionConfig.builder()
                .addresses(List.of(broker.address()))
                .patience(Duration.ofSeconds(30))
                .backoff(Duration.ofMillis(1), Duration.ofMillis(20))
                .build();
    }
}
