package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.services.FindingReport;
import io.mlog.services.Timer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for missing objects, with one step of {@link StoredRecords} per tick. A leader checks its
 * whole remote log, and a follower the part that it could upload again. The queues belong to the
 * timer's thread.
 */
public final class ObjectAudit {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectAudit.class);

    public static final long TICK_MS = 1000;

    /** How often a known loss is checked, because another replica or an operator may repair it. */
    private static final long RECHECK_MS = 10_000;

    private final HostedPartitions hosted;
    private final StoredRecords stored;
    private final Timer timer;
    private final Executor workers;
    private final long passMs;
    private final ArrayDeque<Range> pass = new ArrayDeque<>();
    private final ArrayDeque<Range> rechecks = new ArrayDeque<>();
    private final Map<Partition, Failure> failures = new ConcurrentHashMap<>();
    private long nextPassMs;
    private long nextRecheckMs;
    private boolean recheckTurn;
    private boolean busy;

    private record Range(Partition partition, long from, long to) {}

    private record Failure(Range rest, String problem, boolean repeated) {}

    /** A pass over all partitions begins at most once in {@code passMs}. */
    public ObjectAudit(
            HostedPartitions hosted,
            StoredRecords stored,
            Timer timer,
            Executor workers,
            long passMs) {
        this.hosted = hosted;
        this.stored = stored;
        this.timer = timer;
        this.workers = workers;
        this.passMs = passMs;
        this.nextPassMs = timer.nowMs() + Math.min(passMs, RECHECK_MS);
        this.nextRecheckMs = nextPassMs;
    }

    /** Starts the next step, unless one is running. */
    public void tick() {
        if (busy) {
            return;
        }
        plan(timer.nowMs());
        recheckTurn = !rechecks.isEmpty() && (pass.isEmpty() || !recheckTurn);
        ArrayDeque<Range> queue = recheckTurn ? rechecks : pass;
        Range range = queue.poll();
        if (range == null) {
            return;
        }
        busy = true;
        workers.execute(() -> {
            long next = step(range);
            timer.after(
                    0,
                    () -> {
                        busy = false;
                        if (next < range.to) {
                            queue.add(new Range(range.partition, next, range.to));
                        }
                    });
        });
    }

    /** Reports the partitions whose check keeps failing. Any thread. */
    public void report(FindingReport report) {
        List<Failure> lasting = failures.values().stream().filter(Failure::repeated).toList();
        if (!lasting.isEmpty()) {
            report.notChecked(
                    "The remote objects of %s were not checked: %s."
                            .formatted(
                                    Plural.of(lasting.size(), "partition"),
                                    lasting.getFirst().problem));
        }
    }

    private void plan(long nowMs) {
        if (pass.isEmpty() && nowMs >= nextPassMs) {
            nextPassMs = nowMs + passMs;
            for (Partition partition : hosted.all()) {
                RemoteLog remote = partition.tiered().remote();
                boolean leads = partition.writer().leaderEpoch() != PartitionWriter.NOT_LEADING;
                long from = leads ? 0 : partition.log().logStartOffset();
                if (!remote.isEmpty() && from < remote.end()) {
                    pass.add(new Range(partition, from, remote.end()));
                }
            }
        }
        if (rechecks.isEmpty() && nowMs >= nextRecheckMs) {
            nextRecheckMs = nowMs + RECHECK_MS;
            failures.keySet().removeIf(partition -> hosted.find(partition.name()) != partition);
            for (Partition partition : hosted.all()) {
                Failure failure = failures.get(partition);
                if (failure != null) {
                    rechecks.add(failure.rest);
                }
                partition
                        .tiered()
                        .missing()
                        .ifPresent(
                                lost -> rechecks.add(new Range(partition, lost.from(), lost.to())));
            }
        }
    }

    /** Returns the offset at which to continue. After a failure, a recheck tries again. */
    private long step(Range range) {
        RemoteLog remote = range.partition.tiered().remote();
        long from = Math.max(range.from, remote.start());
        try {
            long next =
                    from < Math.min(range.to, remote.end())
                            ? stored.step(range.partition.tiered(), remote, from, range.to).end()
                            : range.to;
            failures.computeIfPresent(
                    range.partition, (_, last) -> last.rest.from == range.from ? null : last);
            return next;
        } catch (IOException | MlogException failure) {
            String problem = String.valueOf(failure.getMessage());
            failures.compute(
                    range.partition, (_, last) -> new Failure(range, problem, last != null));
            LOG.debug(
                    "the remote objects of {} cannot be checked now: {}",
                    range.partition.name(),
                    failure.getMessage());
            return range.to;
        }
    }
}
