package io.mlog.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/**
 * Dates, times and timestamps, which are ISO 8601 strings in JSON. Input may also be the underlying
 * number, and a time outside the day is shown as that number.
 */
record TimeCodec(Kind kind, Primitive underlying, long unitsPerSecond) implements Codec {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long SECONDS_PER_DAY = 86_400;
    private static final int PARSE_STEPS = 16;

    enum Kind {
        DATE("a date such as \"2025-01-31\""),
        TIME("a time such as \"14:30:00\""),
        TIMESTAMP("a timestamp such as \"2025-01-31T14:30:00Z\""),
        LOCAL_TIMESTAMP("a timestamp without a zone such as \"2025-01-31T14:30:00\"");

        private final String expected;

        Kind(String expected) {
            this.expected = expected;
        }
    }

    /** Returns {@code underlying} for any other logical type. */
    static Codec of(String logicalType, Primitive underlying) {
        long units =
                logicalType.endsWith("millis")
                        ? 1000
                        : logicalType.endsWith("micros") ? 1_000_000 : NANOS_PER_SECOND;
        return switch (logicalType) {
            case "date" -> new TimeCodec(Kind.DATE, underlying, 1);
            case "time-millis", "time-micros" -> new TimeCodec(Kind.TIME, underlying, units);
            case "timestamp-millis", "timestamp-micros", "timestamp-nanos" ->
                    new TimeCodec(Kind.TIMESTAMP, underlying, units);
            case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" ->
                    new TimeCodec(Kind.LOCAL_TIMESTAMP, underlying, units);
            default -> underlying;
        };
    }

    @Override
    public void skip(ByteBuffer in, int depth) {
        underlying.skip(in, depth);
    }

    @Override
    public void print(ByteBuffer in, Decoding out, int depth) throws IOException {
        long units = underlying == Primitive.INT ? Binary.readInt(in) : Binary.readLong(in);
        if (hasText(units)) {
            out.writeString(format(units));
        } else {
            out.writeNumber(units);
        }
    }

    private boolean hasText(long units) {
        return kind != Kind.TIME || (units >= 0 && units < SECONDS_PER_DAY * unitsPerSecond);
    }

    private String format(long units) {
        long seconds = Math.floorDiv(units, unitsPerSecond);
        int nanos =
                (int) (Math.floorMod(units, unitsPerSecond) * (NANOS_PER_SECOND / unitsPerSecond));
        return switch (kind) {
            case DATE -> LocalDate.ofEpochDay(units).toString();
            case TIMESTAMP -> Instant.ofEpochSecond(seconds, nanos).toString();
            case TIME, LOCAL_TIMESTAMP -> {
                String utc = Instant.ofEpochSecond(seconds, nanos).toString();
                yield utc.substring(kind == Kind.TIME ? utc.indexOf('T') + 1 : 0, utc.length() - 1);
            }
        };
    }

    @Override
    public boolean takes(JsonNode value) {
        return value.isTextual() || value.isNumber();
    }

    @Override
    public String expected() {
        return kind.expected;
    }

    @Override
    public void encode(JsonNode value, Encoding out, int depth) {
        if (value.isNumber()) {
            underlying.encode(value, out, depth);
            out.converted(hasText(value.longValue()));
            return;
        }
        out.spend(PARSE_STEPS);
        long units;
        try {
            units = parse(value.asText());
        } catch (DateTimeException e) {
            out.spend(Encoding.FAILURE_STEPS);
            throw JsonValues.expected(expected(), value);
        } catch (ArithmeticException e) {
            out.spend(Encoding.FAILURE_STEPS);
            throw Binary.invalid(
                    JsonValues.shown(value)
                            + " is outside the range of its type, or more precise than it");
        }
        out.converted(out.countsConversions() && !format(units).equals(value.asText()));
        out.writeLong(units);
    }

    private long parse(String text) {
        return switch (kind) {
            case DATE -> Math.toIntExact(LocalDate.parse(text).toEpochDay());
            case TIME -> units(Instant.EPOCH.plusNanos(LocalTime.parse(text).toNanoOfDay()));
            case TIMESTAMP -> units(OffsetDateTime.parse(text).toInstant());
            case LOCAL_TIMESTAMP -> units(LocalDateTime.parse(text).toInstant(ZoneOffset.UTC));
        };
    }

    private long units(Instant time) {
        return BigDecimal.valueOf(time.getEpochSecond())
                .add(BigDecimal.valueOf(time.getNano(), 9))
                .multiply(BigDecimal.valueOf(unitsPerSecond))
                .longValueExact();
    }
}
