package io.mlog.cli.bench;

import io.mlog.cli.terminal.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;

/** Leads one run through its phases: joining the group, warm-up, measurement and drain. */
final class BenchRun implements AutoCloseable {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The producer is always a few records behind; less than this is not worth reporting. */
    private static final double TOLERATED_BACKLOG_SECONDS = 0.1;

    private final Load load;
    private final Tally tally;
    private final BenchReport report;
    private final Duration timeout;
    private final BooleanSupplier interrupted;
    private final List<GroupMember> members = new ArrayList<>();

    private long startNanos;
    private long second;

    /**
     * Does nothing yet.
     *
     * @param timeout how long to wait for the group, and for the last records
     * @param interrupted true when the user wants the result now
     */
    BenchRun(
            Load load,
            Tally tally,
            BenchReport report,
            Duration timeout,
            BooleanSupplier interrupted) {
        this.load = load;
        this.tally = tally;
        this.report = report;
        this.timeout = timeout;
        this.interrupted = interrupted;
    }

    /** Starts the consumers, and waits until they have all partitions. */
    void joinGroup(Map<String, String> properties, String topic)
            throws ExecutionException, InterruptedException {
        for (int i = 0; i < load.consumers(); i++) {
            members.add(new GroupMember(properties, topic, tally));
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!members.isEmpty() && !hasAllPartitions() && !interrupted.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new KafkaException(
                        "the consumers did not receive their partitions within %d s: check the brokers, or raise --timeout"
                                .formatted(timeout.toSeconds()));
            }
            pause(POLL_NANOS);
        }
    }

    private boolean hasAllPartitions() {
        return members.stream().allMatch(member -> member.assigned() >= 0)
                && members.stream().mapToInt(GroupMember::assigned).sum()
                        >= tally.partitions().size();
    }

    BenchResult run(PacedProducer producer) throws ExecutionException, InterruptedException {
        startNanos = System.nanoTime();
        long measureNanos = startNanos + load.warmUp().toNanos();
        tally.measureFrom(measureNanos);
        producer.start(startNanos);
        runUntil("warmup", measureNanos);
        long before = tally.acknowledged.sum();
        long fromNanos = System.nanoTime();
        runUntil("measure", measureNanos + load.duration().toNanos());
        producer.stop();
        long measured = tally.acknowledged.sum() - before;
        long toNanos = System.nanoTime();
        drain(producer);
        long due = (long) ((toNanos - startNanos) / 1e9 * load.rate());
        return result(measured, toNanos - fromNanos, due - tally.sent.sum());
    }

    private void runUntil(String phase, long endNanos)
            throws ExecutionException, InterruptedException {
        report.phase(phase);
        for (long left = endNanos - System.nanoTime();
                left > 0 && !interrupted.getAsBoolean();
                left = endNanos - System.nanoTime()) {
            step(phase, left);
        }
    }

    /** Waits for the last acknowledgements, then for the consumers as long as they progress. */
    private void drain(PacedProducer producer) throws ExecutionException, InterruptedException {
        report.phase("drain");
        while (!producer.isFinished()) {
            step("drain", POLL_NANOS);
        }
        long read = -1;
        long deadline = 0;
        while (!members.isEmpty() && !tally.isAllRead()) {
            if (read != tally.read.sum()) {
                read = tally.read.sum();
                deadline = System.nanoTime() + timeout.toNanos();
            } else if (System.nanoTime() - deadline > 0) {
                return;
            }
            step("drain", POLL_NANOS);
        }
    }

    /** Waits for a moment, and reports the progress when a second has ended. */
    private void step(String phase, long maxNanos) throws ExecutionException, InterruptedException {
        long secondEnds = startNanos + (second + 1) * SECOND_NANOS;
        pause(Math.min(Math.min(maxNanos, POLL_NANOS), secondEnds - System.nanoTime()));
        if (System.nanoTime() - secondEnds < 0) {
            return;
        }
        long acknowledged = tally.acknowledged.sum();
        Latencies.Summary latency = tally.acknowledgements.takeRecent();
        report.progress(
                new BenchReport.Progress(
                        "progress",
                        phase,
                        ++second,
                        latency.records(),
                        latency.p50Ms(),
                        latency.p99Ms(),
                        latency.maxMs(),
                        members.isEmpty() ? 0 : Math.max(0, acknowledged - tally.read.sum()),
                        tally.failed.sum()));
    }

    private void pause(long nanos) throws ExecutionException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos);
        Exception fatal = tally.abortedBy();
        if (fatal != null) {
            throw new ExecutionException(fatal);
        }
    }

    private BenchResult result(long measured, long nanos, long backlog) {
        double perSecond = measured * 1e9 / Math.max(1, nanos);
        boolean consumed = !members.isEmpty();
        return new BenchResult(
                "result",
                Math.round(nanos / 1e6) / 1e3,
                Math.round(perSecond),
                Math.round(perSecond * load.recordBytes()),
                tally.sent.sum(),
                backlog > 1 + load.rate() * TOLERATED_BACKLOG_SECONDS ? backlog : 0,
                tally.acknowledged.sum(),
                tally.failed.sum(),
                Optional.ofNullable(tally.firstFailure()).map(Failure::describe),
                tally.read.sum(),
                tally.acknowledgements.takeMeasured(),
                consumed ? Optional.of(tally.deliveries.takeMeasured()) : Optional.empty(),
                consumed ? Optional.of(tally.faults()) : Optional.empty());
    }

    @Override
    public void close() {
        members.forEach(GroupMember::stop);
        members.forEach(GroupMember::close);
    }
}
