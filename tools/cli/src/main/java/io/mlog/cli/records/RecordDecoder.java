package io.mlog.cli.records;

import io.mlog.client.ConsumedRecord;
import io.mlog.console.registry.Unavailable;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes consumed records at a broker. A failed request does not throw, because the consumer would
 * then commit records that it has polled but not printed. These records stay bytes. Owned by one
 * thread.
 */
final class RecordDecoder {
    /** A failed request has used up its timeout, which every batch would otherwise wait for. */
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final BiFunction<String, List<FetchedRecord>, List<DecodedRecord>> broker;
    private final Mode mode;
    private final boolean keys;
    private final DecodeNotices notices;
    private final LongSupplier clock;
    private Optional<MlogException> failure = Optional.empty();
    private long failedNanos;

    /** Whether records are decoded. */
    enum Mode {
        OFF,
        /** If the broker has a schema registry. */
        AUTOMATIC,
        /** The user has asked for it. */
        REQUIRED
    }

    /**
     * @param broker returns one result for each record of a topic
     * @param keys whether keys are printed
     */
    RecordDecoder(
            BiFunction<String, List<FetchedRecord>, List<DecodedRecord>> broker,
            Mode mode,
            boolean keys,
            DecodeNotices notices,
            LongSupplier clock) {
        this.broker = broker;
        this.mode = mode;
        this.keys = keys;
        this.notices = notices;
        this.clock = clock;
    }

    /** Returns one result for each record. */
    List<DecodedRecord> decode(List<ConsumedRecord> records) {
        if (mode == Mode.OFF) {
            return Collections.nCopies(records.size(), DecodedRecord.NONE);
        }
        List<DecodedRecord> decoded = new ArrayList<>();
        while (decoded.size() < records.size()) {
            List<ConsumedRecord> rest = records.subList(decoded.size(), records.size());
            String topic = rest.getFirst().partition().topic();
            decoded.addAll(
                    ask(
                            topic,
                            rest.stream()
                                    .takeWhile(record -> record.partition().topic().equals(topic))
                                    .map(this::printedParts)
                                    .toList()));
        }
        for (int i = 0; i < records.size(); i++) {
            notices.check(records.get(i).partition(), records.get(i).offset(), decoded.get(i));
        }
        return decoded;
    }

    /** Whether the user asked for decoding, and a request for it failed. */
    boolean isIncomplete() {
        return mode == Mode.REQUIRED && failure.isPresent();
    }

    private List<DecodedRecord> ask(String topic, List<FetchedRecord> records) {
        if (records.stream().anyMatch(DecodedRecord::mayHaveSchema) && !isPaused()) {
            try {
                List<DecodedRecord> decoded = broker.apply(topic, records);
                decoded.forEach(Unavailable::check);
                return decoded;
            } catch (MlogException e) {
                failure = Optional.of(e);
                failedNanos = clock.getAsLong();
            }
        }
        return records.stream().map(this::undecoded).toList();
    }

    private boolean isPaused() {
        return failure.isPresent() && clock.getAsLong() - failedNanos < PAUSE_NANOS;
    }

    private DecodedRecord undecoded(FetchedRecord record) {
        Optional<DecodedRecord.Part> part =
                failure.filter(error -> mode == Mode.REQUIRED || !Unavailable.isCauseOf(error))
                        .map(error ->
                                new DecodedRecord.Part(
                                        OptionalInt.empty(),
                                        Optional.empty(),
                                        Optional.of(error.reason())));
        return new DecodedRecord(
                part.filter(_ -> mayHaveSchema(record, record.key(), DecodedRecord.KEY_HEADER)),
                part.filter(
                        _ -> mayHaveSchema(record, record.value(), DecodedRecord.VALUE_HEADER)));
    }

    /** Applies the test for a whole record to its key or its value. */
    private static boolean mayHaveSchema(
            FetchedRecord record, @Nullable Bytes part, String header) {
        List<RecordHeader> own =
                record.headers().stream().filter(each -> each.key().equals(header)).toList();
        return part != null
                && DecodedRecord.mayHaveSchema(new FetchedRecord(0, -1, null, part, own));
    }

    private FetchedRecord printedParts(ConsumedRecord record) {
        return new FetchedRecord(
                record.offset(),
                record.timestampMs(),
                keys ? record.key() : null,
                record.value(),
                record.headers().stream()
                        .filter(header ->
                                header.key().equals(DecodedRecord.VALUE_HEADER)
                                        || (keys && header.key().equals(DecodedRecord.KEY_HEADER)))
                        .toList());
    }
}
