package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bounds and the form of audit lines. */
final class AuditLogTest {
    private final List<String> lines = new ArrayList<>();
    private long nowMs;
    private final AuditLog audit = new AuditLog(lines::add, () -> nowMs);

    @Test
    void theSameRefusalIsWrittenOnceAMinuteAndTheRestCounted() {
        for (nowMs = 0; nowMs <= AuditLog.REPEAT_MS; nowMs += 1000) {
            audit.refused("User:ann", "::1", "READ", "topic a");
        }
        assertThat(lines).hasSize(2).last().asString().endsWith("\"omitted\":59}");
    }

    @Test
    void aFloodOfRefusalsIsBoundedAndHidesNoChange() {
        for (int i = 0; i < 5000; i++) {
            audit.refused("User:ann", "::1", "READ", "topic " + i);
        }
        audit.changed("User:ann", "::1", "delete", "topic a");
        assertThat(lines)
                .hasSize(AuditLog.PER_SECOND + 1)
                .last()
                .asString()
                .contains("delete", "\"omitted\":4900");
    }

    @Test
    void namesStayTextAndShort() {
        audit.refused("User:\",\n\\", "::1", "READ", "x".repeat(30_000));
        assertThat(lines.getFirst())
                .contains("\"User:\\u0022,\\u000a\\u005c\"")
                .hasSizeLessThan(1400);
    }
}
