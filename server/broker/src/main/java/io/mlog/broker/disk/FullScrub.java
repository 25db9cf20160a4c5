package io.mlog.broker.disk;

import io.mlog.model.MlogException;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.protocol.ScrubReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks all replicas of this broker at once, for {@code mlog cluster scrub}. It is done when a
 * repair has been attempted for everything that it found. Guarded by its monitor.
 */
final class FullScrub {
    /** An fsync waits for the reads before it, so each small step is followed by an equal pause. */
    private static final int STEP_BYTES = 1 << 20;

    private static final long MAX_PAUSE_NANOS = 50_000_000;
    private static final int MAX_PROBLEMS = 100;

    /**
     * A replica that was found corrupt or could not be checked; {@code failure} is then not empty.
     */
    private record Suspect(Partition replica, String failure) {}

    private final HostedPartitions hosted;
    private final Executor thread;
    private final List<Suspect> suspects = new ArrayList<>();
    private boolean started;
    private boolean reading;
    private boolean closed;
    private long checkedBytes;
    private long totalBytes;

    FullScrub(HostedPartitions hosted, Executor thread) {
        this.hosted = hosted;
        this.thread = thread;
    }

    synchronized ScrubReplicas.Response progress(boolean start) {
        if (start && !reading) {
            List<Partition> replicas = List.copyOf(hosted.all());
            started = true;
            reading = true;
            suspects.clear();
            checkedBytes = 0;
            totalBytes = replicas.stream().mapToLong(each -> each.log().sizeBytes()).sum();
            thread.execute(() -> run(replicas));
        }
        suspects.removeIf(each -> hosted.find(each.replica.name()) != each.replica);
        boolean running = reading;
        int repaired = 0;
        List<String> problems = new ArrayList<>();
        for (Suspect each : suspects) {
            running |= each.replica.repair().isDue() && each.replica.offline().isEmpty();
            String problem =
                    each.failure.isEmpty() ? each.replica.repair().problem() : each.failure;
            if (problem.isEmpty()) {
                repaired++;
            } else {
                problems.add(each.replica.name() + ": " + problem);
            }
        }
        hosted.unopened().forEach(each -> problems.add(each.name() + ": " + each.reason()));
        return new ScrubReplicas.Response(
                !started ? "none" : running ? "running" : "done",
                checkedBytes,
                Math.max(checkedBytes, totalBytes),
                repaired,
                problems.subList(0, Math.min(problems.size(), MAX_PROBLEMS)),
                hosted.all().stream().mapToLong(each -> each.tiered().ledBytes()).sum());
    }

    private void run(List<Partition> replicas) {
        try {
            replicas.forEach(this::check);
        } catch (CancellationException _) {
            // The broker is stopping.
        } finally {
            synchronized (this) {
                started = !closed;
                reading = false;
            }
        }
    }

    private void check(Partition replica) {
        long reports = replica.log().corruptionReportCount();
        boolean corrupt = replica.log().isCorrupt();
        String failure = "";
        long[] unread = {replica.log().sizeBytes()};
        long[] beganNanos = {System.nanoTime()};
        try {
            replica.log()
                    .scrubAll(
                            STEP_BYTES,
                            bytes -> {
                                unread[0] -= bytes;
                                checked(bytes);
                                pauseAfter(System.nanoTime() - beganNanos[0]);
                                beganNanos[0] = System.nanoTime();
                            });
            // The scrubber leaves a segment at its first corrupt batch, and the repair checks the
            // rest.
            checked(Math.max(0, unread[0]));
        } catch (MlogException offline) {
            failure = offline.reason();
        }
        if (corrupt || replica.log().corruptionReportCount() > reports || !failure.isEmpty()) {
            synchronized (this) {
                suspects.add(new Suspect(replica, failure));
            }
        }
    }

    private static void pauseAfter(long stepNanos) {
        LockSupport.parkNanos(Math.min(stepNanos, MAX_PAUSE_NANOS));
    }

    private synchronized void checked(long bytes) {
        if (closed) {
            throw new CancellationException();
        }
        checkedBytes += bytes;
    }

    synchronized void close() {
        closed = true;
    }
}
