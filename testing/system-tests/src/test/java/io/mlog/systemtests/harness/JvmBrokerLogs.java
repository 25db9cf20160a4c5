package io.mlog.systemtests.harness;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.mlog.cli.server.EventLine;
import io.mlog.fixtures.Await;
import io.mlog.scale.cost.ThreadOwner;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Diverts what the threads of a {@link JvmIncarnation} log into its own log, with the levels and
 * the format that a broker process has by default.
 */
final class JvmBrokerLogs extends TurboFilter {
    private static final JvmBrokerLogs INSTANCE = new JvmBrokerLogs();

    private final EventLine format = new EventLine();

    private JvmBrokerLogs() {}

    static void install() {
        // While another test class initializes logging, SLF4J returns a substitute.
        Await.eventually(() -> LoggerFactory.getILoggerFactory() instanceof LoggerContext);
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getTurboFilterList()
                .addIfAbsent(INSTANCE);
    }

    /** A null message checks whether the level is enabled. */
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String message,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        boolean own = logger.getName().startsWith("io.mlog.");
        if (!level.isGreaterOrEqual(own ? Level.INFO : Level.WARN)) {
            return FilterReply.NEUTRAL;
        }
        Optional<JvmIncarnation> broker =
                ThreadOwner.of(Thread.currentThread(), JvmIncarnation.class);
        if (broker.isEmpty()) {
            return FilterReply.NEUTRAL;
        }
        if (message == null) {
            return FilterReply.ACCEPT;
        }
        var event = new LoggingEvent(Logger.FQCN, logger, level, message, cause, arguments);
        broker.get().log(format.doLayout(event).stripTrailing());
        return FilterReply.DENY;
    }
}
