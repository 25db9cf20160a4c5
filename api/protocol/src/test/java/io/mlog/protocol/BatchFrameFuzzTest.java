package io.mlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.Codec;
import io.mlog.scale.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first byte of an input selects a request or a response, and the rest is its payload. */
final class BatchFrameFuzzTest implements FuzzTarget {
    private static final List<RecordHeader> HEADERS =
            List.of(new RecordHeader("trace", Bytes.utf8("7")), new RecordHeader("empty", null));

    static final ProduceBatch.Request PRODUCE =
            new ProduceBatch.Request(
                    "t",
                    List.of(NewRecord.of("one"), new NewRecord(Bytes.utf8("key"), null, HEADERS)),
                    OptionalInt.of(3),
                    Acks.ALL,
                    Optional.of("zstd"),
                    1000,
                    Optional.of(new ProducerStamp(7, (short) 1, 40)));

    static final List<FetchedRecord> FETCHED =
            List.of(
                    new FetchedRecord(40, 1000, null, Bytes.utf8("one"), List.of()),
                    new FetchedRecord(45, -1, Bytes.utf8("key"), null, HEADERS));

    @Test
    void theSeedsAreAccepted() throws Exception {
        checkSeeds();
    }

    @Test
    void mutationsEndInAResultOrADocumentedError() throws Exception {
        Random random = new Random(1);
        int accepted = 0;
        for (byte[] seed : seeds()) {
            for (int length = 1; length < seed.length; length++) {
                assertThat(accepts(Arrays.copyOf(seed, length))).isFalse();
            }
            for (int i = 0; i < 3000; i++) {
                byte[] input = seed.clone();
                for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                    input[1 + random.nextInt(input.length - 1)] = (byte) random.nextInt();
                }
                accepted += accepts(input) ? 1 : 0;
            }
        }
        assertThat(accepted).isBetween(100, 5000);
    }

    /** The bits select gzip, log append time, a transaction and a control batch. */
    @ParameterizedTest
    @ValueSource(ints = {0x01, 0x08, 0x10, 0x20})
    void aRequestsBatchMustHaveNoAttributes(int attributes) throws IOException {
        byte[] payload = request();
        BatchFrame.of(ByteBuffer.wrap(payload)).batches().putShort(21, (short) attributes);
        FuzzTarget.repairBatches(payload);

        assertThat(((RequestCodec.Refused) RequestCodec.decode(payload)).error().code())
                .isIn(ErrorCode.INVALID_RECORD, ErrorCode.INVALID_TIMESTAMP);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'id':9,'type':'ListTopics'}",
                "{'id':9,'type':'ProduceBatch','topic':'t'}",
                "{'id':9,'type':'ProduceBatch','topic':'t','partition':0,'texts':['a']}"
            })
    void aBatchNeedsAProduceRequestWithAPartitionAndNoOtherRecords(String json) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BatchFrame.write(
                _ -> out.write(json.replace('\'', '"').getBytes(UTF_8)),
                List.of(BatchFrame.of(ByteBuffer.wrap(request())).batches()),
                out);

        var rejected = (RequestCodec.Refused) RequestCodec.decode(out.toByteArray());

        assertThat(rejected.id()).hasValue(9);
        assertThat(rejected.error().code()).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    /** The broker reads only the beginning of a frame that is too large. */
    @Test
    void theBeginningOfARequestShowsItsId() throws IOException {
        assertThat(((RequestCodec.Refused) RequestCodec.decode(request(), 0, 40)).id()).hasValue(9);
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        return List.of(FuzzTarget.input(0, request()), FuzzTarget.input(1, response()));
    }

    @Override
    public boolean accepts(byte[] input) {
        byte[] payload = FuzzTarget.rest(input);
        FuzzTarget.repairBatches(payload);
        try {
            if (input[0] % 2 != 0) {
                return ResponseCodec.decode(payload).response() instanceof FetchBatch.Response;
            }
            if (!(RequestCodec.decode(payload) instanceof RequestCodec.Accepted accepted)) {
                return false;
            }
            if (accepted.request() instanceof ProduceBatch.Request produce
                    && produce.records() instanceof BatchedRecords batched) {
                batched.finish(Codec.GZIP, 1);
            }
            return true;
        } catch (MlogException rejected) {
            return false;
        }
    }

    static byte[] request() throws IOException {
        ClientCodec codec = new ClientCodec();
        codec.decode(response());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        codec.encode(9, PRODUCE, out);
        return out.toByteArray();
    }

    static byte[] response() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ResponseCodec.encode(
                OptionalLong.of(9),
                new FetchBatch.Response(List.of(), 46, 50, 0, Optional.empty()),
                true,
                List.of(BatchEncoder.fetched(FETCHED, 1000).orElseThrow()),
                out,
                sizeBytes -> sizeBytes);
        return out.toByteArray();
    }
}
