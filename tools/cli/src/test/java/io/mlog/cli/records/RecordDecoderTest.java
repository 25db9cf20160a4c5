package io.mlog.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.records.RecordDecoder.Mode;
import io.mlog.client.ConsumedRecord;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordDecoderTest {
    private static final String FRAMED = "\0\0\0\0\1x";
    private static final List<ConsumedRecord> RECORDS =
            List.of(record(0, "k", "text"), record(1, "k", FRAMED), record(2, "k", FRAMED));

    private final StringWriter err = new StringWriter();
    private final List<List<FetchedRecord>> requests = new ArrayList<>();
    private long nowNanos;

    @Test
    void noBrokerIsAskedUnlessAPrintedPartMayHaveASchema() {
        decoder(Mode.OFF, _ -> DecodedRecord.NONE).decode(RECORDS);
        decoder(Mode.REQUIRED, _ -> DecodedRecord.NONE).decode(List.of(record(0, FRAMED, "text")));
        assertThat(requests).isEmpty();

        decoder(Mode.AUTOMATIC, _ -> DecodedRecord.NONE).decode(RECORDS);
        assertThat(requests).hasSize(1);
    }

    @Test
    void automaticDecodingFallsBackSilentlyWithoutARegistry() {
        RecordDecoder decoder = decoder(Mode.AUTOMATIC, failing(ErrorCode.POLICY_VIOLATION));

        assertThat(decoder.decode(RECORDS)).hasSize(3).containsOnly(DecodedRecord.NONE);
        assertThat(err.toString()).isEmpty();
        assertThat(decoder.isIncomplete()).isFalse();
    }

    @Test
    void requiredDecodingReportsAMissingRegistryOnce() {
        RecordDecoder decoder = decoder(Mode.REQUIRED, failing(ErrorCode.POLICY_VIOLATION));

        assertThat(decoder.decode(RECORDS))
                .extracting(each -> each.value().isPresent())
                .containsExactly(false, true, true);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .contains("the value at offset 1 of t-0");
        assertThat(decoder.isIncomplete()).isTrue();
    }

    @Test
    void aFailedRequestIsRepeatedOnlyAfterAPause() {
        RecordDecoder decoder = decoder(Mode.AUTOMATIC, failing(ErrorCode.REQUEST_TIMED_OUT));

        decoder.decode(RECORDS);
        nowNanos += RecordDecoder.PAUSE_NANOS - 1;
        decoder.decode(RECORDS);
        assertThat(requests).hasSize(1);
        nowNanos++;
        decoder.decode(RECORDS);

        assertThat(requests).hasSize(2);
        assertThat(err.toString().lines()).hasSize(1);
    }

    @Test
    void eachCauseIsReportedOnceAndTheirNumberIsBounded() {
        List<ConsumedRecord> many =
                IntStream.range(0, 100).mapToObj(offset -> record(offset, "k", FRAMED)).toList();

        decoder(Mode.REQUIRED, record -> problem(1, "ends after " + record.offset() + "\033"))
                .decode(many);
        assertThat(err.toString().lines())
                .containsExactly(
                        "the value at offset 0 of t-0 is not decoded: ends after 0\\u001b");

        err.getBuffer().setLength(0);
        decoder(Mode.REQUIRED, record -> problem((int) record.offset(), "too short")).decode(many);
        assertThat(err.toString().lines()).hasSize(DecodeNotices.MAX_CAUSES + 1);
    }

    private RecordDecoder decoder(Mode mode, Function<FetchedRecord, DecodedRecord> broker) {
        return new RecordDecoder(
                (_, records) -> {
                    requests.add(records);
                    return records.stream().map(broker).toList();
                },
                mode,
                false,
                new DecodeNotices(new PrintWriter(err)),
                () -> nowNanos);
    }

    private static Function<FetchedRecord, DecodedRecord> failing(ErrorCode code) {
        return _ -> {
            throw new MlogException(code, "failed");
        };
    }

    private static DecodedRecord problem(int schemaId, String problem) {
        return new DecodedRecord(
                Optional.empty(),
                Optional.of(
                        new DecodedRecord.Part(
                                OptionalInt.of(schemaId), Optional.empty(), Optional.of(problem))));
    }

    private static ConsumedRecord record(long offset, String key, String value) {
        return new ConsumedRecord(
                new TopicPartition("t", 0),
                offset,
                0,
                Bytes.utf8(key),
                Bytes.utf8(value),
                List.of());
    }
}
