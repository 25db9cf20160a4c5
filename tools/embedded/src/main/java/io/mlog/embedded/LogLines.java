package io.mlog.embedded;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last lines that one broker has logged. Loggers are of classes, which all brokers of a JVM
 * share; the thread that logs tells which broker's line it is, as threads inherit that from the one
 * that started them. Any thread.
 */
final class LogLines {
    private static final int MOST = 1000;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");
    private static final InheritableThreadLocal<@Nullable LogLines> OF_THREAD =
            new InheritableThreadLocal<>();

    private final Deque<String> lines = new ArrayDeque<>(); // guarded by this
    private boolean ended; // guarded by this

    /** The time during which a thread, and each thread that it starts, logs here. */
    interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /** The lines of the broker that this thread works for. */
    static Optional<LogLines> current() {
        return Optional.ofNullable(OF_THREAD.get());
    }

    Scope ofThisThread() {
        OF_THREAD.set(this);
        return OF_THREAD::remove;
    }

    /** Adds a line, with the stack of {@code problem} below it. */
    synchronized void add(String line, @Nullable Throwable problem) {
        if (ended) {
            return;
        }
        if (lines.size() == MOST) {
            lines.removeFirst();
        }
        StringWriter text = new StringWriter();
        text.append(TIME.format(LocalTime.now(ZoneId.systemDefault()))).append(' ').append(line);
        if (problem != null) {
            text.append(System.lineSeparator());
            problem.printStackTrace(new PrintWriter(text, true));
        }
        lines.add(text.toString().stripTrailing());
    }

    /** Adds a last line; what the broker says while it is taken apart is of no use to anybody. */
    synchronized void end(String line) {
        add(line, null);
        ended = true;
    }

    /** Takes lines again. */
    synchronized void begin() {
        ended = false;
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }
}
