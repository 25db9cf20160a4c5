package io.mlog.broker.diagnostics;

import io.mlog.model.ByteSize;
import io.mlog.model.Plural;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * Formats the stacks of this JVM's platform threads. {@link ThreadInfo#toString} stops after eight
 * frames.
 */
final class ThreadDump {
    private static final int MAX_FRAMES = 128;

    private ThreadDump() {}

    static Stream<String> lines() {
        Runtime runtime = Runtime.getRuntime();
        String heading =
                "%s, Java %s, %s %s %s, %s, maximum heap %s"
                        .formatted(
                                Instant.now(),
                                Runtime.version(),
                                System.getProperty("os.name"),
                                System.getProperty("os.version"),
                                System.getProperty("os.arch"),
                                Plural.of(runtime.availableProcessors(), "CPU"),
                                ByteSize.of(runtime.maxMemory()));
        // Listing the locks that each thread holds could pause the JVM for a walk of the heap.
        ThreadInfo[] threads =
                ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, MAX_FRAMES);
        return Stream.concat(Stream.of(heading), Stream.of(threads).flatMap(ThreadDump::lines));
    }

    private static Stream<String> lines(ThreadInfo thread) {
        String title =
                "\"%s\" #%s %s"
                        .formatted(
                                thread.getThreadName(),
                                thread.getThreadId(),
                                thread.getThreadState());
        if (thread.getLockName() != null) {
            title += " on " + thread.getLockName();
        }
        if (thread.getLockOwnerName() != null) {
            title +=
                    " owned by \"%s\" #%s"
                            .formatted(thread.getLockOwnerName(), thread.getLockOwnerId());
        }
        return Stream.concat(
                Stream.of("", title),
                Stream.of(thread.getStackTrace()).map(frame -> "\tat " + frame));
    }
}
