package io.mlog.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodeRecords;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.services.SchemaService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Decodes and encodes records for clients, with the schema registry. One thread; blocks. */
final class RecordConversion {
    /** A response ends after this much time or output, so that other requests get their turn. */
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long STEP_BYTES = 1 << 20;

    private RecordConversion() {}

    static DecodeRecords.Response decode(
            DecodeRecords.Request request, SchemaService.Decoder decoder) {
        List<DecodedRecord> decoded = new ArrayList<>();
        try {
            step(
                    request.records(),
                    record -> decode(record, decoder),
                    RecordConversion::sizeBytes,
                    decoded);
        } catch (MlogException unavailable) {
            // A consumer can continue with the bytes while the registry is unavailable.
            Optional<DecodedRecord.Part> problem =
                    Optional.of(
                            new DecodedRecord.Part(
                                    OptionalInt.empty(),
                                    Optional.empty(),
                                    Optional.of(unavailable.reason())));
            for (FetchedRecord record :
                    request.records().subList(decoded.size(), request.records().size())) {
                boolean ofValue =
                        DecodedRecord.mayHaveSchema(
                                new FetchedRecord(0, 0, null, record.value(), record.headers()));
                decoded.add(
                        ofValue
                                ? new DecodedRecord(Optional.empty(), problem)
                                : new DecodedRecord(problem, Optional.empty()));
            }
        }
        return new DecodeRecords.Response(decoded);
    }

    static EncodeValues.Response encode(
            EncodeValues.Request request, SchemaService.Encoder encoder) {
        List<EncodeValues.Encoded> encoded = new ArrayList<>();
        step(
                request.values(),
                value -> encode(value, encoder),
                each -> each.bytes().map(Bytes::length).orElse(0),
                encoded);
        return new EncodeValues.Response(encoder.schemaId(), encoded);
    }

    private static <T, R> void step(
            List<T> inputs, Function<T, R> convert, ToLongFunction<R> size, List<R> results) {
        long endNanos = System.nanoTime() + STEP_NANOS;
        long bytes = 0;
        for (T input : inputs) {
            results.add(convert.apply(input));
            bytes += size.applyAsLong(results.getLast());
            if (bytes > STEP_BYTES || System.nanoTime() - endNanos > 0) {
                return;
            }
        }
    }

    private static EncodeValues.Encoded encode(Bytes json, SchemaService.Encoder encoder) {
        try {
            return new EncodeValues.Encoded(
                    Optional.of(Bytes.of(encoder.encode(json.toByteArray()))), Optional.empty());
        } catch (MlogException invalid) {
            return new EncodeValues.Encoded(Optional.empty(), Optional.of(invalid.reason()));
        }
    }

    static DecodedRecord decode(FetchedRecord record, SchemaService.Decoder decoder) {
        return DecodedRecord.mayHaveSchema(record)
                ? new DecodedRecord(part(record, true, decoder), part(record, false, decoder))
                : DecodedRecord.NONE;
    }

    private static Optional<DecodedRecord.Part> part(
            FetchedRecord record, boolean isKey, SchemaService.Decoder decoder) {
        Bytes bytes = isKey ? record.key() : record.value();
        if (bytes == null) {
            return Optional.empty();
        }
        ByteBuffer header = null;
        for (RecordHeader each : record.headers()) {
            if (each.key().equals(isKey ? DecodedRecord.KEY_HEADER : DecodedRecord.VALUE_HEADER)) {
                header = each.value() == null ? null : view(each.value());
            }
        }
        return decoder.decode(isKey, header, view(bytes))
                .map(found ->
                        new DecodedRecord.Part(
                                found.schemaId(),
                                Optional.ofNullable(found.json())
                                        .map(json -> new String(json, UTF_8)),
                                Optional.ofNullable(found.problem())));
    }

    private static ByteBuffer view(Bytes bytes) {
        return ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
    }

    /** The same with at most so many characters of each JSON text. */
    static DecodedRecord cut(DecodedRecord record, int chars) {
        return new DecodedRecord(
                record.key().map(part -> cut(part, chars)),
                record.value().map(part -> cut(part, chars)));
    }

    private static DecodedRecord.Part cut(DecodedRecord.Part part, int chars) {
        return new DecodedRecord.Part(
                part.schemaId(),
                part.json()
                        .map(json ->
                                json.length() <= chars
                                        ? json
                                        : json.substring(
                                                0,
                                                chars > 0
                                                                && Character.isLowSurrogate(
                                                                        json.charAt(chars))
                                                        ? chars - 1
                                                        : chars)),
                part.problem());
    }

    static long sizeBytes(DecodedRecord record) {
        return Stream.concat(record.key().stream(), record.value().stream())
                .mapToLong(part -> 2L * part.json().or(part::problem).orElse("").length())
                .sum();
    }
}
