package io.mlog.test;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/**
 * What this JVM holds on to.
 *
 * @param threads their names without numbers
 * @param files open ones; 0 where the system does not tell
 * @param heapBytes after a collection
 */
record Left(List<String> threads, long files, long heapBytes) {
    private static final long LIMIT_NANOS = 20_000_000_000L;

    static Left now() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return new Left(threadNames(), openFiles(), runtime.totalMemory() - runtime.freeMemory());
    }

    /** Threads that were not there then and do not end; some say that they have a moment before. */
    List<String> newThreadsThatStay() throws InterruptedException {
        List<String> more = newThreads();
        for (long deadline = System.nanoTime() + LIMIT_NANOS;
                !more.isEmpty() && System.nanoTime() < deadline;
                more = newThreads()) {
            Thread.sleep(10);
        }
        return more;
    }

    private List<String> newThreads() {
        List<String> more = new ArrayList<>(threadNames());
        threads.forEach(more::remove);
        return more;
    }

    private static List<String> threadNames() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(thread -> thread.getName().replaceAll("\\d+", ""))
                .toList();
    }

    private static long openFiles() {
        return ManagementFactory.getOperatingSystemMXBean()
                        instanceof UnixOperatingSystemMXBean system
                ? system.getOpenFileDescriptorCount()
                : 0;
    }
}
