package io.mlog.formats.protobuf;

import io.mlog.formats.InvalidValueException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import java.util.regex.Pattern;

/** A Timestamp or a Duration, and its string in JSON. */
record TimeValue(JsonForm form, long seconds, int nanos) {
    private static final long FIRST_SECOND = -62_135_596_800L; // 0001-01-01T00:00:00Z
    private static final long LAST_SECOND = 253_402_300_799L; // 9999-12-31T23:59:59Z
    private static final long LONGEST_SECONDS = 315_576_000_000L; // 10,000 years
    private static final int LAST_NANO = 999_999_999;
    private static final Pattern DURATION = Pattern.compile("-?\\d{1,12}(\\.\\d{1,9})?s");

    static TimeValue parse(JsonForm form, String text) {
        Optional<TimeValue> value = form == JsonForm.TIMESTAMP ? timestamp(text) : duration(text);
        String expected =
                form == JsonForm.TIMESTAMP
                        ? "a timestamp such as 2026-01-31T12:00:00Z"
                        : "a duration such as 1.5s";
        return value.filter(TimeValue::inRange)
                .orElseThrow(() ->
                        new InvalidValueException(
                                "",
                                "expected %s, but found '%s'"
                                        .formatted(expected, Literals.shortened(text))));
    }

    private static Optional<TimeValue> timestamp(String text) {
        try {
            OffsetDateTime time = OffsetDateTime.parse(text);
            return Optional.of(
                    new TimeValue(JsonForm.TIMESTAMP, time.toEpochSecond(), time.getNano()));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<TimeValue> duration(String text) {
        if (!DURATION.matcher(text).matches()) {
            return Optional.empty();
        }
        BigDecimal value = new BigDecimal(text.substring(0, text.length() - 1));
        int nanos = value.remainder(BigDecimal.ONE).movePointRight(9).intValue();
        return Optional.of(new TimeValue(JsonForm.DURATION, value.longValue(), nanos));
    }

    /** Only such values have a string. */
    boolean inRange() {
        if (form == JsonForm.TIMESTAMP) {
            return seconds >= FIRST_SECOND
                    && seconds <= LAST_SECOND
                    && nanos >= 0
                    && nanos <= LAST_NANO;
        }
        return seconds >= -LONGEST_SECONDS
                && seconds <= LONGEST_SECONDS
                && nanos >= -LAST_NANO
                && nanos <= LAST_NANO
                && Long.signum(seconds) * Integer.signum(nanos) >= 0;
    }

    String text() {
        if (form == JsonForm.TIMESTAMP) {
            return Instant.ofEpochSecond(seconds, nanos).toString();
        }
        int digits = nanos == 0 ? 0 : nanos % 1_000_000 == 0 ? 3 : nanos % 1_000 == 0 ? 6 : 9;
        BigDecimal value = BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9));
        return value.setScale(digits).toPlainString() + "s";
    }
}
