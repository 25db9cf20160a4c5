package io.mlog.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodeRecords;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.runtime.Turns;
import io.mlog.services.schemas.SchemaService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes or encodes the records of one request, with the schema registry. A result is built within
 * a limit whose memory is counted first, and again with a higher limit if it does not fit. That
 * never waits for memory: only two threads convert, and the requests that hold memory may be
 * waiting for them. One thread; blocks.
 */
final class RecordConversion implements AutoCloseable {
    /** A response ends after this much time or output, so that other requests get their turn. */
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(Turns.TURN_MS);

    private static final long STEP_BYTES = 512 << 10;
    private static final int FIRST_LIMIT_BYTES = 128 << 10;

    /** The growing buffer, its copy, and a string with two bytes for each character. */
    private static final int HEAP_PER_BYTE = 4;

    private final MemoryBudget memory;
    private final long maxBytes;
    private long resultBytes;

    /** The limit for a key or value, which only rises. */
    private int limitBytes;

    /** {@code maxBytes} limits all results together. */
    RecordConversion(MemoryBudget memory, OptionalInt maxBytes) {
        this.memory = memory;
        this.maxBytes = maxBytes.isPresent() ? maxBytes.getAsInt() : Long.MAX_VALUE;
    }

    DecodeRecords.Response decode(DecodeRecords.Request request, SchemaService.Decoder decoder) {
        List<DecodedRecord> decoded = new ArrayList<>();
        try {
            step(request.records(), record -> decode(record, decoder), decoded);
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

    EncodeValues.Response encode(EncodeValues.Request request, SchemaService.Encoder encoder) {
        List<EncodeValues.Encoded> encoded = new ArrayList<>();
        step(request.values(), value -> encode(value, encoder), encoded);

        return new EncodeValues.Response(encoder.schemaId(), encoded);
    }

    private <T, R> void step(List<T> inputs, Function<T, R> convert, List<R> results) {
        long endNanos = System.nanoTime() + STEP_NANOS;
        for (T input : inputs) {
            try {
                results.add(convert.apply(input));
            } catch (SchemaService.NeedsMoreRoom full) {
                return;
            }
            if (resultBytes > STEP_BYTES || System.nanoTime() - endNanos > 0) {
                return;
            }
        }
    }

    /**
     * Converts a key or value, or throws {@link SchemaService.NeedsMoreRoom} if the response is
     * full.
     */
    private <R> R counted(IntFunction<R> convert, ToLongFunction<R> size) {
        long leftBytes = Math.max(0, maxBytes - resultBytes);
        setLimit(Math.max(limitBytes, FIRST_LIMIT_BYTES));
        while (true) {
            try {
                R result = convert.apply((int) Math.min(limitBytes, leftBytes));
                resultBytes += size.applyAsLong(result);
                if (resultBytes <= maxBytes) {
                    return result;
                }
                break;
            } catch (SchemaService.NeedsMoreRoom larger) {
                if (limitBytes >= leftBytes) {
                    break;
                }
                setLimit(Math.min(8 * limitBytes, SchemaService.MAX_CONVERTED_BYTES));
            }
        }
        throw new SchemaService.NeedsMoreRoom();
    }

    private void setLimit(int bytes) {
        if (bytes != limitBytes) {
            memory.add(MemoryKind.WORK, (long) HEAP_PER_BYTE * (bytes - limitBytes));
            limitBytes = bytes;
        }
    }

    @Override
    public void close() {
        setLimit(0);
    }

    private EncodeValues.Encoded encode(Bytes json, SchemaService.Encoder encoder) {
        try {
            byte[] value =
                    counted(
                            limit -> encoder.encode(json.toByteArray(), limit),
                            bytes -> bytes.length);
            return new EncodeValues.Encoded(Optional.of(Bytes.of(value)), Optional.empty());
        } catch (MlogException invalid) {
            return new EncodeValues.Encoded(Optional.empty(), Optional.of(invalid.reason()));
        }
    }

    DecodedRecord decode(FetchedRecord record, SchemaService.Decoder decoder) {
        return DecodedRecord.mayHaveSchema(record)
                ? new DecodedRecord(part(record, true, decoder), part(record, false, decoder))
                : DecodedRecord.NONE;
    }

    private Optional<DecodedRecord.Part> part(
            FetchedRecord record, boolean isKey, SchemaService.Decoder decoder) {
        Bytes bytes = isKey ? record.key() : record.value();
        if (bytes == null) {
            return Optional.empty();
        }
        ByteBuffer header =
                header(record, isKey ? DecodedRecord.KEY_HEADER : DecodedRecord.VALUE_HEADER);
        return counted(
                        limit -> decoder.decode(isKey, header, view(bytes), limit),
                        found ->
                                found.map(each -> each.json() == null ? 0 : each.json().length)
                                        .orElse(0))
                .map(found ->
                        new DecodedRecord.Part(
                                found.schemaId(),
                                Optional.ofNullable(found.json())
                                        .map(json -> new String(json, UTF_8)),
                                Optional.ofNullable(found.problem()),
                                found.message(),
                                found.json() != null));
    }

    private static @Nullable ByteBuffer header(FetchedRecord record, String name) {
        ByteBuffer header = null;
        for (RecordHeader each : record.headers()) {
            if (each.key().equals(name)) {
                header = each.value() == null ? null : view(each.value());
            }
        }
        return header;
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
                part.problem(),
                part.message(),
                part.reversible() && part.json().orElse("").length() <= chars);
    }

    static long sizeBytes(DecodedRecord record) {
        return Stream.concat(record.key().stream(), record.value().stream())
                .mapToLong(part -> 2L * part.json().or(part::problem).orElse("").length())
                .sum();
    }
}
