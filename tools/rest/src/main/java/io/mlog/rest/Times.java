package io.mlog.rest;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the times of query parameters. A time without a zone is in UTC. */
final class Times {
    static final String FORMS = "a time such as 2026-11-24T10:15:00Z, 2026-11-24 or -15m";

    private static final Pattern SPAN =
            Pattern.compile("-(?=.)(\\d{1,5}D)?(\\d{1,9}H)?(\\d{1,9}M)?(\\d{1,9}S)?");

    private Times() {}

    /** In ms since the epoch, at least 0; empty if the text is not a time. */
    static Optional<Long> parse(String text, Instant now) {
        // The plus sign of a zone arrives as a space unless the client has encoded it.
        String time = text.toUpperCase(Locale.ROOT).replace(' ', '+');
        try {
            Instant instant = SPAN.matcher(time).matches() ? now.minus(span(time)) : iso(time);
            return Optional.of(Math.max(0, instant.toEpochMilli()));
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    private static Duration span(String text) {
        int clockStart = Math.max(1, text.indexOf('D') + 1);
        String clock = text.substring(clockStart);
        return Duration.parse(
                "P" + text.substring(1, clockStart) + (clock.isEmpty() ? "" : "T" + clock));
    }

    private static Instant iso(String text) {
        if (!text.contains("T")) {
            return LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
        }
        return text.matches(".*T.*[Z+-].*")
                ? OffsetDateTime.parse(text).toInstant()
                : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
    }
}
