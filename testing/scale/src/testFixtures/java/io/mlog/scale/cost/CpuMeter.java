package io.mlog.scale.cost;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Divides the CPU time of this JVM among the running test classes. The instance's lock owns the
 * state.
 *
 * <p>A thread's time goes to its owner. The running classes share the rest equally: the compiler,
 * the garbage collector, virtual threads, and threads that ended since the last sample.
 */
final class CpuMeter {
    private static final long NANOS_PER_TICK = 10_000_000;

    /** The positions of cutime and cstime in /proc/self/stat, after the command's name. */
    private static final int CHILD_USER = 13;

    private static final int CHILD_SYSTEM = 14;

    private static long reportedChildNanos;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final OperatingSystemMXBean system =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final List<Cost> running = new ArrayList<>();
    private Map<Long, Long> threadNanos = Map.of();
    private long processNanos;

    synchronized void begin(Cost cost) {
        sample();
        running.add(cost);
    }

    synchronized void end(Cost cost) {
        sample();
        running.remove(cost);
    }

    synchronized void sample() {
        Map<Long, Long> now = new HashMap<>();
        long unownedNanos = -processNanos;
        processNanos = system.getProcessCpuTime();
        unownedNanos += processNanos;
        for (Thread thread : ThreadOwner.liveThreads()) {
            long nanos = threads.getThreadCpuTime(thread.threadId());
            if (nanos < 0) {
                continue;
            }
            now.put(thread.threadId(), nanos);
            Optional<Cost> owner = ThreadOwner.of(thread, Cost.class);
            if (owner.isPresent()) {
                long usedNanos = nanos - threadNanos.getOrDefault(thread.threadId(), 0L);
                owner.get().jvmCpuNanos.addAndGet(usedNanos);
                unownedNanos -= usedNanos;
            }
        }
        threadNanos = now;
        for (Cost cost : running) {
            cost.jvmCpuNanos.addAndGet(unownedNanos / running.size());
        }
    }

    /** Returns the CPU time of the children that exited since the last call, or 0 outside Linux. */
    static synchronized long newChildNanos() {
        String stat;
        try {
            stat = Files.readString(Path.of("/proc/self/stat"));
        } catch (IOException notLinux) {
            return 0;
        }
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        long before = reportedChildNanos;
        reportedChildNanos =
                (Long.parseLong(fields[CHILD_USER]) + Long.parseLong(fields[CHILD_SYSTEM]))
                        * NANOS_PER_TICK;
        return reportedChildNanos - before;
    }
}
