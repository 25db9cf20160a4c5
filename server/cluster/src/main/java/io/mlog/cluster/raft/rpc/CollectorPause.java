package io.mlog.cluster.raft.rpc;

import java.lang.management.ManagementFactory;

/** Estimates for how long a full garbage collection would stop this process. Any thread. */
final class CollectorPause {
    /** Measured with the serial collector and a heap of small objects, plus a margin. */
    private static final long MS_PER_MIB = 5;

    /**
     * Every ping outlasts the collection of such a heap, so the management classes need not be
     * loaded.
     */
    private static final long SMALL_HEAP_MIB = 256;

    private CollectorPause() {}

    static long expectedMs() {
        Runtime runtime = Runtime.getRuntime();
        long usedMib = (runtime.totalMemory() - runtime.freeMemory()) >> 20;
        return usedMib > SMALL_HEAP_MIB && Collector.STOPS_THE_WORLD ? usedMib * MS_PER_MIB : 0;
    }

    private static final class Collector {
        /**
         * The serial and the parallel collector clean the old generation only in full collections.
         */
        static final boolean STOPS_THE_WORLD =
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .anyMatch(collector -> collector.getName().contains("MarkSweep"));
    }
}
