package io.mlog.broker.pki;

import java.time.Duration;
import java.time.Instant;

/** The time in which a certificate holds: so many days from a start. */
public record Validity(Instant start, int days) {
    /** Until so many days from now. It begins yesterday, for machines whose clocks are behind. */
    public static Validity forDays(int days) {
        return new Validity(Instant.now().minus(Duration.ofDays(1)), days + 1);
    }
}
