package io.mlog.cli.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the messages of Kafka's group coordinator to one a minute for each line of its code that
 * logs: it logs every refused write, and a client that waits for a full disk retries many times a
 * second. The texts of repeated messages differ, since Kafka formats the values itself. Our own
 * messages are not limited. Any thread.
 */
final class RepeatedMessages extends Filter<ILoggingEvent> {
    private static final List<String> LIBRARY = List.of("org.apache.kafka.", "kafka.server.");
    private static final long SILENCE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final int MOST_REMEMBERED = 1000;

    /** Time of the last message of each source line, the oldest first. */
    private final Map<String, Long> told = new LinkedHashMap<>();

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return LIBRARY.stream().noneMatch(event.getLoggerName()::startsWith)
                        || isDue(speaker(event), event.getTimeStamp())
                ? FilterReply.NEUTRAL
                : FilterReply.DENY;
    }

    private static String speaker(ILoggingEvent event) {
        StackTraceElement[] callers = event.getCallerData();
        return callers.length == 0 ? event.getLoggerName() : callers[0].toString();
    }

    private synchronized boolean isDue(String speaker, long nowMs) {
        Long last = told.get(speaker);
        if (last != null && Math.abs(nowMs - last) < SILENCE_MS) {
            return false;
        }
        told.remove(speaker);
        if (told.size() == MOST_REMEMBERED) {
            told.remove(told.keySet().iterator().next());
        }
        told.put(speaker, nowMs);
        return true;
    }
}
