package io.mlog.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RepeatedMessagesTest {
    private final LoggerContext context = new LoggerContext();
    private final Logger kafkas = context.getLogger("org.apache.kafka.coordinator.Runtime");
    private final Logger ours = context.getLogger("io.mlog.broker.disk.LogMaintenance");
    private final RepeatedMessages filter = new RepeatedMessages();
    private final List<String> told = new ArrayList<>();
    private long nowMs;

    @BeforeEach
    void listen() {
        AppenderBase<ILoggingEvent> ear =
                new AppenderBase<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        ((LoggingEvent) event).setTimeStamp(nowMs);
                        if (filter.decide(event) != FilterReply.DENY) {
                            told.add(event.getFormattedMessage());
                        }
                    }
                };
        ear.start();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(ear);
    }

    @Test
    void eachLineOfTheCoordinatorsCodeSpeaksOnceAMinuteWhateverItSays() {
        for (nowMs = 0; nowMs < 120_000; nowMs += 1000) {
            kafkas.error("cannot write at " + nowMs);
            kafkas.error("cannot read at " + nowMs);
        }

        assertThat(told)
                .containsExactly(
                        "cannot write at 0",
                        "cannot read at 0",
                        "cannot write at 60000",
                        "cannot read at 60000");
    }

    @Test
    void ourOwnMessagesAreAllTold() {
        for (int i = 0; i < 3; i++) {
            ours.error("full");
        }

        assertThat(told).hasSize(3);
    }

    @Test
    void aClockThatIsSetBackSilencesNothing() {
        for (nowMs = 1_000_000; nowMs >= 0; nowMs -= 500_000) {
            kafkas.error("cannot read");
        }

        assertThat(told).hasSize(3);
    }
}
