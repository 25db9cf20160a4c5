package io.mlog.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.BatchFrame;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ClientCodec;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.ProducerStamp;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.scale.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records in batch frames, compared with the documented JSON forms. */
final class BatchFramesRpcTest {
    private static final List<String> CODECS =
            List.of("none", "none", "none", "gzip", "snappy", "lz4", "zstd");

    private final RpcFixture rpc = RpcFixture.serving();
    private final ClientCodec codec = new ClientCodec();
    private byte[] lastResponse = new byte[0];

    @BeforeEach
    void negotiate() throws IOException {
        call(new ListTopics.Request());
    }

    @AfterEach
    void stop() {
        rpc.close();
    }

    @Test
    void bothFormsStoreTheSameBytes() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            List<NewRecord> records = records(random);
            String compression = CODECS.get(random.nextInt(CODECS.size()));
            Optional<ProducerStamp> stamp =
                    Optional.of(new ProducerStamp(7, (short) 1, i))
                            .filter(_ -> random.nextBoolean());

            assertThat(call(produce("batches", records, compression, stamp)))
                    .isEqualTo(rpc.call(produce("json", records, compression, stamp)));
            assertThat(log("batches").batch(i)).as("batch %d", i).isEqualTo(log("json").batch(i));
        }
    }

    @Test
    void bothFormsReturnTheSameRecordsFromEveryOffset() throws IOException {
        Random random = new Random(2);
        for (int i = 0; i < 40; i++) {
            String compression = CODECS.get(random.nextInt(CODECS.size()));
            call(produce("t", records(random), compression, Optional.empty()));
            if (random.nextInt(4) == 0) {
                appendTransaction(i, random.nextBoolean());
            }
        }
        log("t").remove(5);
        assertThat(rpc.broker.records.aborted).isNotEmpty();

        for (long offset = 0; offset <= log("t").endOffset(); offset++) {
            FetchBatch.Request request = fetch(offset, 1 + random.nextInt(60), 1 << 20);
            assertThat(call(request)).as("%s", request).isEqualTo(rpc.call(request));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300, 5000})
    void smallFetchesKeepTheirLimitAndReturnEveryRecordOnce(int maxBytes) throws IOException {
        Random random = new Random(3);
        for (String compression : CODECS) {
            call(produce("t", records(random), compression, Optional.empty()));
        }
        List<FetchedRecord> all = new ArrayList<>();
        for (long offset = 0; offset < log("t").endOffset(); ) {
            var response = (FetchBatch.Response) call(fetch(offset, 1000, maxBytes));
            if (response.entries().size() > 1) {
                assertThat(response.entries().stream().mapToInt(this::sizeBytes).sum())
                        .isLessThanOrEqualTo(maxBytes);
            }
            all.addAll(response.entries());
            offset = response.nextOffset();
        }

        assertThat(all)
                .isEqualTo(((FetchBatch.Response) rpc.call(fetch(0, 1000, 1 << 20))).entries());
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "zstd"})
    void aRecordTakesTenBytesOfFramingOnTheWire(String compression) throws IOException {
        List<NewRecord> records = Collections.nCopies(1000, NewRecord.of("x".repeat(500)));
        ProduceBatch.Request request = produce("t", records, compression, Optional.empty());

        assertThat(encode(request).length).isLessThan(1000 * 510 + 300);
        call(request);
        assertThat(((FetchBatch.Response) call(fetch(0, 1000, 1 << 20))).entries()).hasSize(1000);
        assertThat(lastResponse.length).isLessThan(1000 * 510 + 300);
    }

    @Test
    void theBrokerNeitherCopiesNorDecodesTheRecordsOfAProduceRequest() throws IOException {
        List<NewRecord> records = Collections.nCopies(10_000, NewRecord.of("x".repeat(50)));
        byte[] payload = encode(produce("t", records, "none", Optional.empty()));
        rpc.handle(payload.clone());
        assertThat(receive()).isInstanceOf(ProduceBatch.Response.class);

        // The fake log makes one copy.
        assertThat(allocatedBytes(payload)).isBetween(500_000L, payload.length + 20_000L);
    }

    @Test
    void theBrokerAllocatesNothingForEachRecordOfAStoredBatch() throws IOException {
        call(produce("t", Collections.nCopies(10_000, NewRecord.of("x"))));
        call(produce("t", List.of(NewRecord.of("x".repeat(log("t").batch(0).length)))));
        byte[] many = encode(fetch(0, 10_000, log("t").batch(0).length));
        byte[] one = encode(fetch(10_000, 1, 1 << 20));
        rpc.handle(many.clone());
        rpc.handle(one.clone());

        assertThat(allocatedBytes(many)).isLessThan(allocatedBytes(one) + 20_000);
    }

    @Test
    void aBatchThatWaitsForItsTopicOutlivesTheBufferOfItsRequest() throws IOException {
        rpc.handle(encode(produce(TwoBrokers.SLOW, List.of(NewRecord.of("first")))));
        rpc.handle(encode(produce(TwoBrokers.SLOW, List.of(NewRecord.of("second")))));
        rpc.broker.createSlowTopics();
        assertThat(receive()).isInstanceOf(ProduceBatch.Response.class);
        assertThat(receive()).isInstanceOf(ProduceBatch.Response.class);

        assertThat(values(call(new FetchBatch.Request(TwoBrokers.SLOW, 0, 0, 9, 999, 0, false))))
                .containsExactly("first", "second");
    }

    @Test
    void aRequestWithAcksZeroGetsAResponseOnlyToConfirmTheOffer() throws IOException {
        ClientCodec fresh = new ClientCodec();
        var request =
                new ProduceBatch.Request(
                        "t",
                        List.of(NewRecord.of("x")),
                        OptionalInt.of(0),
                        Acks.NONE,
                        Optional.empty(),
                        1000,
                        Optional.empty());
        rpc.handle(encode(fresh, request));
        fresh.decode(rpc.nextPayload());
        byte[] second = encode(fresh, request);
        assertThat(batchesOf(second)).isNotNull();
        rpc.handle(second);

        assertThat(values(call(fetch(0, 9, 999)))).containsExactly("x", "x");
    }

    @Test
    void theTimestampDoesNotHideACorruptedBatch() throws IOException {
        byte[] payload = encode(produce("t", List.of(NewRecord.of("value"))));
        payload[payload.length - 2] ^= 1;
        rpc.handle(payload);

        assertThat(((ErrorResponse) receive()).code()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(log("t").endOffset()).isZero();
    }

    @Test
    void aCorruptStoredBatchIsNeverSent() throws IOException {
        call(produce("t", List.of(NewRecord.of("intact"))));
        call(produce("t", List.of(NewRecord.of("corrupt"))));
        log("t").damage(1);

        assertThat(values(call(fetch(0, 9, 999)))).containsExactly("intact");
        assertThat(batchesOf(lastResponse)).isEqualTo(ByteBuffer.wrap(log("t").batch(0)));
        assertThat(((ErrorResponse) call(fetch(1, 9, 999))).code())
                .isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }

    @Test
    void aMalformedHeaderUnderAValidChecksumEndsTheResponseAsInJson() throws IOException {
        List<RecordHeader> header = List.of(new RecordHeader("h", null));
        call(produce("t", List.of(NewRecord.of("a"), new NewRecord(null, Bytes.EMPTY, header))));
        byte[] stored = log("t").batch(0);
        stored[stored.length - 1] = 100; // the length of the header's value
        FuzzTarget.repairBatches(stored);

        assertThat(values(call(fetch(0, 9, 999)))).containsExactly("a");
        assertThat(call(fetch(0, 9, 999))).isEqualTo(rpc.call(fetch(0, 9, 999)));
        assertThat(((ErrorResponse) call(fetch(1, 9, 999))).code())
                .isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void denseHeadersAreSentAsJsonSoThatTheFrameShowsTheirMemory(String compression)
            throws IOException {
        List<RecordHeader> headers = Collections.nCopies(5000, new RecordHeader("", null));
        call(
                produce(
                        "t",
                        List.of(new NewRecord(null, null, headers)),
                        compression,
                        Optional.empty()));

        var response = (FetchBatch.Response) call(fetch(0, 9, 1 << 20));

        assertThat(response.entries().getFirst().headers()).isEqualTo(headers);
        assertThat(batchesOf(lastResponse)).isNull();
    }

    private long allocatedBytes(byte[] payload) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getThreadAllocatedBytes(rpc.loopThread.threadId());
        rpc.handle(payload);
        return threads.getThreadAllocatedBytes(rpc.loopThread.threadId()) - before;
    }

    private void appendTransaction(long producerId, boolean commit) {
        RecordBatchBuilder builder = new RecordBatchBuilder(BatchHeader.SIZE, 1000);
        builder.producer(producerId, (short) 0, 0);
        builder.transactional();
        builder.appendValue(1, new byte[3], 0, 3);
        builder.appendValue(2, new byte[4], 0, 4);
        long first = log("t").append(builder.build());
        long marker = log("t").append(new MarkerBatch(producerId, (short) 0, commit, 0).encode(3));
        if (!commit) {
            rpc.broker.records.aborted.add(new AbortedTransaction(producerId, first, marker));
        }
    }

    /** All records have a timestamp, or none, or some. */
    private static List<NewRecord> records(Random random) {
        int timed = random.nextInt(3);
        return IntStream.range(0, 1 + random.nextInt(20))
                .mapToObj(_ ->
                        new NewRecord(
                                bytes(random),
                                bytes(random),
                                IntStream.range(0, random.nextInt(3))
                                        .mapToObj(i -> new RecordHeader("é" + i, bytes(random)))
                                        .toList(),
                                random.nextInt(2) < timed
                                        ? OptionalLong.of(random.nextLong(-1, 5))
                                        : OptionalLong.empty()))
                .toList();
    }

    private static @Nullable Bytes bytes(Random random) {
        return random.nextInt(4) == 0 ? null : Bytes.utf8("ab".repeat(random.nextInt(80)));
    }

    private int sizeBytes(FetchedRecord record) {
        return new NewRecord(record.key(), record.value(), record.headers()).sizeBytes();
    }

    private static List<String> values(RpcResponse response) {
        return ((FetchBatch.Response) response)
                .entries().stream().map(record -> record.value().utf8()).toList();
    }

    private static @Nullable ByteBuffer batchesOf(byte[] payload) {
        return BatchFrame.of(ByteBuffer.wrap(payload)).batches();
    }

    private static ProduceBatch.Request produce(String topic, List<NewRecord> records) {
        return produce(topic, records, "none", Optional.empty());
    }

    private static ProduceBatch.Request produce(
            String topic, List<NewRecord> records, String codec, Optional<ProducerStamp> stamp) {
        return new ProduceBatch.Request(
                topic, records, OptionalInt.of(0), Acks.ALL, Optional.of(codec), 1000, stamp);
    }

    private static FetchBatch.Request fetch(long offset, int maxCount, int maxBytes) {
        return new FetchBatch.Request("t", 0, offset, maxCount, maxBytes, 0, false);
    }

    private ManualLog log(String topic) {
        return rpc.broker.records.log(topic, 0);
    }

    private RpcResponse call(RpcRequest<?> request) throws IOException {
        rpc.handle(encode(request));
        return receive();
    }

    private RpcResponse receive() {
        lastResponse = rpc.nextPayload();
        return codec.decode(lastResponse).response();
    }

    private byte[] encode(RpcRequest<?> request) throws IOException {
        return encode(codec, request);
    }

    private static byte[] encode(ClientCodec codec, RpcRequest<?> request) throws IOException {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        codec.encode(1, request, payload);
        return payload.toByteArray();
    }
}
