package io.mlog.cli.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Keeps the latest log events in memory for support bundles, because a broker cannot read its own
 * stderr. Each exception and frame has its own line, so that redacting a message keeps the stack
 * trace. Guarded by its monitor.
 */
final class RecentLog extends AppenderBase<ILoggingEvent> {
    static final int MAX_CHARS = 256 << 10;
    private static final int MAX_EVENT_CHARS = 16 << 10;

    private final Deque<String> events = new ArrayDeque<>();
    private int chars;

    @Override
    protected synchronized void append(ILoggingEvent event) {
        String text = EventLine.format(event, "\n\t");
        if (text.length() > MAX_EVENT_CHARS) {
            // Redaction would not recognize half of a URL or secret.
            text = text.substring(0, text.lastIndexOf(' ', MAX_EVENT_CHARS)) + " ...\n";
        }
        events.addLast(text);
        chars += text.length();
        while (chars > MAX_CHARS) {
            chars -= events.removeFirst().length();
        }
    }

    /** The events, oldest first. They are not redacted. */
    synchronized List<String> events() {
        return List.copyOf(events);
    }
}
