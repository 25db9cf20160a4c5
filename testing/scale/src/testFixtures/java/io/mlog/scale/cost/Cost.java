package io.mlog.scale.cost;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** What one test class, or one server that tests share, has used so far. Thread-safe. */
public final class Cost extends ThreadOwner {
    static final List<Cost> ALL = new CopyOnWriteArrayList<>();

    private final String name;
    private final long beganNanos = System.nanoTime();
    private final AtomicInteger jvmBrokers = new AtomicInteger();
    private final AtomicInteger processBrokers = new AtomicInteger();
    final AtomicLong jvmCpuNanos = new AtomicLong();
    final AtomicLong childCpuNanos = new AtomicLong();
    private volatile long wallNanos;

    /** Adds a row to the report. */
    public Cost(String name) {
        this.name = name;
        ALL.add(this);
    }

    /** Returns the row that the current thread works for. */
    public static Optional<Cost> current() {
        return of(Thread.currentThread(), Cost.class);
    }

    /** Counts the start of a broker in this JVM. */
    public void countJvmBroker() {
        jvmBrokers.incrementAndGet();
    }

    /** Counts the start of a broker process, of mlog or of Apache Kafka. */
    public void countProcessBroker() {
        processBrokers.incrementAndGet();
    }

    /** Adds the CPU time of a child process when it exits. */
    public void addOnExit(Process child) {
        var _ = child.onExit().thenRun(() -> childCpuNanos.addAndGet(CpuMeter.newChildNanos()));
    }

    void finish() {
        wallNanos = System.nanoTime() - beganNanos;
    }

    /** The columns that {@code scripts/test-costs.awk} reads. Times are in seconds. */
    String row(long firstNanos) {
        return String.format(
                Locale.ROOT,
                "%s\t%.1f\t%.1f\t%.1f\t%.1f\t%d\t%d",
                name,
                (beganNanos - firstNanos) / 1e9,
                wallNanos / 1e9,
                jvmCpuNanos.get() / 1e9,
                childCpuNanos.get() / 1e9,
                jvmBrokers.get(),
                processBrokers.get());
    }
}
