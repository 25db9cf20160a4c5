package io.mlog.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.mlog.services.text.Redaction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecentLogTest {
    private final LoggerContext context = new LoggerContext();
    private final RecentLog recent = new RecentLog();

    @Test
    void onlyTheLatestEventsAreKept() {
        for (int i = 0; i < 1000; i++) {
            log("x".repeat(1000) + i, null);
        }

        assertThat(String.join("", recent.events()))
                .hasSizeBetween(RecentLog.MAX_CHARS - 2000, RecentLog.MAX_CHARS)
                .endsWith("x999\n");
    }

    @Test
    void aHugeEventIsNotCutInsideAUrl() {
        log("cannot load https://user:" + "p".repeat(1 << 20) + "@host", null);

        assertThat(recent.events().getFirst()).endsWith("cannot load ...\n");
    }

    @Test
    void aRedactedExceptionKeepsItsFrames() {
        log("failed", new IllegalStateException("PLANTED\n\tat PLANTED | at PLANTED"));

        assertThat(recent.events().getFirst().lines().map(Redaction::apply))
                .noneMatch(line -> line.contains("PLANTED"))
                .anyMatch(line -> line.contains("aRedactedExceptionKeepsItsFrames"));
    }

    private void log(String message, @Nullable Throwable error) {
        recent.append(
                new LoggingEvent("", context.getLogger("test"), Level.WARN, message, error, null));
    }
}
