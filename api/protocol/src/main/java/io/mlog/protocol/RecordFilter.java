package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The conditions of a search. A record must match every condition that is set. Conditions are plain
 * comparisons; nothing is executed.
 *
 * @param key the exact key
 * @param contains text in the key, the value or a header value; case-insensitive for ASCII letters
 * @param header {@code NAME} or {@code NAME=VALUE}
 * @param field {@code PATH} or {@code PATH=VALUE} in a JSON value, such as {@code ship.city=Lyon};
 *     an array matches if any element does
 * @param sinceMs the earliest timestamp, inclusive
 * @param beforeMs the latest timestamp, exclusive
 * @param decode whether keys and values that have a schema are compared as JSON, and are also
 *     returned decoded; only a broker can apply this
 * @param where a filter expression, such as {@code total > 100 and not ship.city = Lyon}
 * @param keyFormat how a search decodes keys: AUTO, RAW, INTEGER, FLOAT or UUID
 * @param valueFormat how a search decodes values
 */
public record RecordFilter(
        Optional<Bytes> key,
        Optional<String> contains,
        Optional<String> header,
        Optional<String> field,
        OptionalLong sinceMs,
        OptionalLong beforeMs,
        @OmitDefault boolean decode,
        @RejectNull Optional<String> where,
        @OmitDefault("DataFormat.AUTO") DataFormat keyFormat,
        @OmitDefault("DataFormat.AUTO") DataFormat valueFormat) {
    public RecordFilter {
        checkText("contains", contains);
        checkText("header", header);
        checkText("field", field);
        checkText("where", where);
        where.ifPresent(FilterParser::parse);
        Range.check("sinceMs", sinceMs.orElse(0), 0, Long.MAX_VALUE);
        Range.check("beforeMs", beforeMs.orElse(0), 0, Long.MAX_VALUE);
        Range.check(
                sinceMs.orElse(0) <= beforeMs.orElse(Long.MAX_VALUE),
                "the time 'since' is later than the time 'before': swap them");
    }

    /** Creates a filter that compares the stored bytes. */
    public RecordFilter(
            Optional<Bytes> key,
            Optional<String> contains,
            Optional<String> header,
            Optional<String> field,
            OptionalLong sinceMs,
            OptionalLong beforeMs) {
        this(
                key,
                contains,
                header,
                field,
                sinceMs,
                beforeMs,
                false,
                Optional.empty(),
                DataFormat.AUTO,
                DataFormat.AUTO);
    }

    /** Finds every record. */
    public static final RecordFilter ALL =
            new RecordFilter(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty());

    private static final int MAX_CHARS = 4096;

    /** Finds the records with this key. */
    public static RecordFilter ofKey(Bytes key) {
        return new RecordFilter(
                Optional.of(key), ALL.contains, ALL.header, ALL.field, ALL.sinceMs, ALL.beforeMs);
    }

    /** Returns the same conditions for decoded records. */
    public RecordFilter decoding() {
        return new RecordFilter(
                key,
                contains,
                header,
                field,
                sinceMs,
                beforeMs,
                true,
                where,
                keyFormat,
                valueFormat);
    }

    /**
     * Decodes a record in the formats of this filter.
     *
     * @param schemas decodes with schemas; it receives only the parts whose format is AUTO
     * @hidden For mlog's own modules.
     */
    public DecodedRecord decoded(
            FetchedRecord record, Function<FetchedRecord, DecodedRecord> schemas) {
        if (!hasFormats()) {
            return bySchema(record, schemas);
        }
        FetchedRecord automatic =
                new FetchedRecord(
                        record.offset(),
                        record.timestampMs(),
                        keyFormat == DataFormat.AUTO ? record.key() : null,
                        valueFormat == DataFormat.AUTO ? record.value() : null,
                        record.headers());
        DecodedRecord found = bySchema(automatic, schemas);
        return new DecodedRecord(
                keyFormat.decode(record.key(), found.key()),
                valueFormat.decode(record.value(), found.value()));
    }

    private DecodedRecord bySchema(
            FetchedRecord record, Function<FetchedRecord, DecodedRecord> schemas) {
        return decode && DecodedRecord.mayHaveSchema(record)
                ? schemas.apply(record)
                : DecodedRecord.NONE;
    }

    boolean hasFormats() {
        return keyFormat != DataFormat.AUTO || valueFormat != DataFormat.AUTO;
    }

    /**
     * Returns the form of a decoded record that {@link #matcher} is to test. The key matches as it
     * is stored, as JSON, or as a string without its quotes.
     */
    public FetchedRecord compared(FetchedRecord stored, DecodedRecord decoded) {
        FetchedRecord json = decoded.applyTo(stored);
        Bytes wanted = key.orElse(null);
        boolean matches =
                wanted != null
                        && (Objects.equals(wanted, stored.key())
                                || Objects.equals(
                                        Bytes.utf8('"' + wanted.utf8() + '"'), json.key()))
                        && decoded.key().isPresent();
        return matches
                ? new FetchedRecord(
                        json.offset(), json.timestampMs(), wanted, json.value(), json.headers())
                : json;
    }

    /**
     * Returns a thread-safe predicate for this filter. Its running time is linear in the size of
     * the record.
     */
    public Predicate<FetchedRecord> matcher() {
        return RecordMatchers.of(this);
    }

    static void checkText(String name, Optional<String> text) {
        int length = text.map(String::length).orElse(1);
        if (length < 1 || length > MAX_CHARS) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "'%s' has %s characters, but must have between 1 and %s"
                            .formatted(name, length, MAX_CHARS));
        }
    }
}
