package io.mlog.tiering.write;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.Rewrite;
import io.mlog.core.tiering.TierPlan;
import io.mlog.core.tiering.TierPlan.Step;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionWriter;
import io.mlog.partitions.TieredLog;
import io.mlog.services.metrics.Samples;
import io.mlog.services.runtime.Timer;
import io.mlog.tiering.objects.RemoteObjects;
import io.mlog.tiering.objects.RemotePointers;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link TierPlan} for the partitions that this broker leads, one step of each
 * partition at a time. Partitions take turns, so that a backlog does not delay the others. Its
 * state belongs to the thread of its timer.
 */
public final class Uploader {
    private static final Logger LOG = LoggerFactory.getLogger(Uploader.class);

    /** The number of threads that the executor of uploads needs. */
    public static final int THREADS = 8;

    private static final long WARNING_MS = 30_000;

    private final Context context;
    private final UploadPace pace;
    private final UploadCandidates candidates;
    private final Map<TopicIdPartition, Tenure> tenures = new HashMap<>();
    private final ArrayDeque<Tenure> due = new ArrayDeque<>();
    private final LongAdder failedUploads = new LongAdder();
    private volatile UploadSchedule schedule = UploadSchedule.BY_POLICY;
    private boolean timed;
    private boolean warned;
    private long warnedMs;

    /**
     * What uploads need.
     *
     * @param timer its thread never waits for the store
     * @param workers may block on the store
     */
    public record Context(
            HostedPartitions hosted,
            RemotePointers pointers,
            RemoteObjects objects,
            Timer timer,
            Executor workers,
            InstantSource clock,
            DeletionClock deletionClock,
            RandomGenerator random,
            long bytesPerSecond,
            long producerExpirationMs) {}

    public Uploader(Context context) {
        this.context = context;
        this.candidates = new UploadCandidates(context.hosted);
        this.pace = new UploadPace(context.bytesPerSecond, context.random, context.timer.nowMs());
    }

    public void scheduleBy(UploadSchedule uploads) {
        schedule = uploads;
    }

    /** Looks at the {@link UploadCandidates}, and starts what is due. On the timer's thread. */
    public void tick() {
        long nowMs = context.timer.nowMs();
        Set<Partition> visited = candidates.take();
        for (Partition partition : visited) {
            tenures.computeIfPresent(
                    partition.tiered().id(), (_, tenure) -> tenure.isPresent() ? tenure : null);
        }
        List<Tenure> found = new ArrayList<>();
        for (Partition partition : visited) {
            int epoch = partition.writer().leaderEpoch();
            // A tenure outlives the use of the store, so that it can abandon its rewrite.
            if (epoch != PartitionWriter.NOT_LEADING
                    && (partition.tiered().isInUse()
                            || tenures.containsKey(partition.tiered().id()))) {
                Tenure tenure =
                        tenures.computeIfAbsent(
                                partition.tiered().id(), id -> new Tenure(partition, epoch, nowMs));
                if (plan(tenure) != null) {
                    found.add(tenure);
                    candidates.add(partition);
                } else if (!tenure.rests(nowMs)) {
                    candidates.add(partition);
                }
            }
        }
        found.sort(Comparator.comparingLong(Tenure::startedMs));
        due.clear();
        due.addAll(found);
        startDue();
    }

    /** Null if there is nothing to start. */
    private Upload.@Nullable Task plan(Tenure tenure) {
        long nowMs = context.timer.nowMs();
        long wallMs = context.clock.millis();
        TierPolicy policy = tenure.partition.tiered().policy();
        // After the policy, so that a shortened retention is never seen without its entry.
        KeptTopic keeper =
                InternalTopics.contains(tenure.partition.name().topic())
                        ? null
                        : context.pointers.keeperOf(tenure.partition.tiered().id().topicId());
        RemoteLog remote = tenure.partition.tiered().remote();
        long limit = schedule.limit(tenure.partition, tenure.leaderEpoch);
        TierPlan.Local local = tenure.look(policy, remote, limit, nowMs, wallMs);
        if (!tenure.mayStart(nowMs) || !tenure.isPresent()) {
            return null;
        }
        Rewrite rewrite = tenure.rewrite(policy, remote, local);
        if (limit == UploadSchedule.HELD || limit < local.cleanedOffset()) {
            return null; // The backup keeps its state until the records that replace it may follow.
        }
        long deletionMs = context.deletionClock.limit(wallMs);
        long outlivedEnd = tenure.outlivedEnd(policy, remote, nowMs, deletionMs);
        if (outlivedEnd > remote.start() && keeper == null) {
            delete(tenure, remote, outlivedEnd, policy.retentionReason(true));
            return null;
        }
        if (!remote.isEmpty() && policy.isDisabled() && release(tenure, remote)) {

            return null;
        }
        Step step =
                keeper == null || policy.keptLocally()
                        ? TierPlan.next(policy, remote, local, rewrite, deletionMs)
                        : TierPlan.nextWhileKeeping(policy, remote, local, rewrite, deletionMs);
        if (step != Step.DELETE_ALL && tenure.partition.tiered().needsRewrite()) {
            step = TierPlan.nextOfRepair(remote, local, rewrite);
        } else if (step == Step.WAIT
                && tenure.hasWaitingRecords()
                && (schedule.isUrgent(tenure.partition)
                        || tenure.partition.tiered().delaysCompaction())) {
            step = Step.UPLOAD;
        }
        if (step == Step.WAIT) {
            tenure.idle();
            return null;
        }
        if (step == Step.DELETE_ALL) {
            delete(
                    tenure,
                    remote,
                    TierPlan.firstWaiting(remote, local.start()),
                    policy.retentionReason(TierPlan.isAllOverAge(policy, remote, deletionMs)));
            return null;
        }
        int sequence = remote.version().sequence() + 1;
        if (step == Step.REWRITE) {
            rewrite = rewrite != null ? rewrite : Rewrite.begin(policy, remote, local);
            sequence = rewrite.sequence();
        }
        return new Upload.Task(
                step,
                policy,
                remote,
                local,
                new RemoteLog.Version(sequence, tenure.leaderEpoch, context.random.nextLong()),
                step == Step.UPLOAD ? null : rewrite,
                keeper);
    }

    /**
     * Deletes the remote log of a topic whose tiering is disabled: first the records that no
     * replica has, and the rest once every replica has them. Until then, any leader can serve them.
     *
     * @return whether a change was started
     */
    private boolean release(Tenure tenure, RemoteLog remote) {
        TieredLog tiered = tenure.partition.tiered();
        Collection<Long> starts = tenure.partition.maintenance().localStarts().values();
        if (starts.isEmpty()) {
            return false;
        }
        long lowest = Collections.min(starts);
        if (lowest > remote.start()) {
            delete(tenure, remote, lowest, "tiering is disabled, and no replica has them");
            return true;
        }
        if (Collections.max(starts) > remote.start()) {
            return false;
        }
        tenure.started(context.timer.nowMs());
        commit(
                tenure,
                new RemoteChange.Released(tiered.id(), tenure.leaderEpoch),
                RemoteLog::isEmpty,
                () ->
                        logDeletion(
                                tenure,
                                remote,
                                remote.end(),
                                "tiering is disabled, and every replica has them"));
        return true;
    }

    /** Deletes the records below {@code start} through the metadata alone. */
    private void delete(Tenure tenure, RemoteLog remote, long start, String reason) {
        tenure.started(context.timer.nowMs());
        commit(
                tenure,
                new RemoteChange.Deleted(tenure.partition.tiered().id(), tenure.leaderEpoch, start),
                now -> now.start() >= start,
                () -> logDeletion(tenure, remote, start, reason));
    }

    private static void logDeletion(Tenure tenure, RemoteLog before, long start, String reason) {
        if (!before.isEmpty() && start > before.start()) {
            LOG.info(
                    "deleting offsets {} to {} of {} from the remote store: {}",
                    before.start(),
                    Math.min(start, before.end()) - 1,
                    tenure.partition.name(),
                    reason);
        }
    }

    private void startDue() {
        while (!due.isEmpty() && pace.hasThread()) {
            long delayMs = pace.delayMs(context.timer.nowMs());
            if (delayMs > 0) {
                startAfter(delayMs);
                return;
            }
            Tenure tenure = due.remove();
            Upload.Task task = plan(tenure);
            if (task != null) {
                start(tenure, task);
            }
        }
    }

    private void startAfter(long delayMs) {
        if (!timed) {
            timed = true;
            context.timer.after(
                    delayMs,
                    () -> {
                        timed = false;
                        startDue();
                    });
        }
    }

    private void start(Tenure tenure, Upload.Task task) {
        long startedMs = context.timer.nowMs();
        tenure.started(startedMs);
        pace.started(task.bytes(), startedMs);
        if (task.rewrite() != null) {
            tenure.rewriting(task.rewrite());
        }
        context.workers.execute(() -> {
            try {
                Upload upload = new Upload(context, tenure.partition, task);
                Optional<RemoteLog> written = upload.run();
                context.timer.after(
                        0,
                        () -> {
                            pace.count(upload.mergedBytes(), context.timer.nowMs());
                            written(tenure, task, written.orElse(null), startedMs, upload);
                        });
            } catch (IOException | RuntimeException failure) {
                context.timer.after(0, () -> failed(tenure, failure));
            }
        });
    }

    private void written(
            Tenure tenure,
            Upload.Task task,
            @Nullable RemoteLog log,
            long startedMs,
            Upload upload) {
        pace.ended(false, context.timer.nowMs());
        if (log == null) {
            tenure.retry("", pace, context.timer.nowMs());
        } else if (task.step() == Step.REWRITE) {
            tenure.rewrote(task, log);
            succeeded(tenure);
        } else {
            commit(
                    tenure,
                    upload.change(log),
                    now -> now.version().equals(log.version()),
                    () -> {
                        tenure.erasure.committed(task.step(), startedMs);
                        reportHole(tenure, task);
                        logDeletion(tenure, task.remote(), log.start(), upload.deletionReason());
                        if (task.step() == Step.REPLACE) {
                            tenure.rewriting(null);
                            tenure.partition.tiered().missing(null);
                        }
                        if (log.end() >= task.local().stableEnd()) {
                            tenure.uploadedAll(startedMs);
                        }
                    });
        }
        startDue();
    }

    private static void reportHole(Tenure tenure, Upload.Task task) {
        if (!task.policy().keptLocally()
                && !task.remote().isEmpty()
                && task.local().start() > task.remote().end()) {
            LOG.warn(
                    "offsets {} to {} of {} left the local log before their upload, and have no records in the remote log",
                    task.remote().end(),
                    task.local().start() - 1,
                    tenure.partition.name());
        }
    }

    /**
     * The image tells the outcome, also after a timeout. A later attempt with the same sequence is
     * ignored if this one wins.
     */
    private void commit(
            Tenure tenure, RemoteChange change, Predicate<RemoteLog> isApplied, Runnable applied) {
        var _ =
                context.pointers
                        .commit(change)
                        .whenComplete((done, failure) ->
                                context.timer.after(
                                        0,
                                        () -> {
                                            if (isApplied.test(
                                                    context.pointers.of(change.partition()))) {
                                                applied.run();
                                                succeeded(tenure);
                                            } else {
                                                tenure.retry(
                                                        failure == null
                                                                ? ""
                                                                : "the upload cannot be recorded in the metadata: "
                                                                        + MlogException.causeOf(
                                                                                        failure)
                                                                                .getMessage(),
                                                        pace,
                                                        context.timer.nowMs());
                                            }
                                        }));
    }

    private void succeeded(Tenure tenure) {
        if (tenure.succeeded() && warned) {
            warned = false;
            LOG.info("uploads of {} to the remote store have resumed", tenure.partition.name());
        }
        due.add(tenure);
        startDue();
    }

    private void failed(Tenure tenure, Exception failure) {
        long nowMs = context.timer.nowMs();
        if (failure instanceof BackupErasure.CompactedException compacted) {
            tenure.erasure.found(compacted);
        }
        // Retention, or the end of the leadership, can remove records between the plan and the
        // read.
        boolean outdated =
                !tenure.isPresent()
                        || failure instanceof BackupErasure.CompactedException
                        || (failure instanceof MlogException refusal
                                && refusal.code() == ErrorCode.OFFSET_OUT_OF_RANGE);
        String problem =
                failure instanceof IOException || failure instanceof MlogException
                        ? String.valueOf(failure.getMessage())
                        : failure.toString();
        // A partition that keeps failing while others succeed must not slow them down.
        pace.ended(!outdated && (!tenure.hasProblem() || pace.isBackingOff()), nowMs);
        tenure.retry(outdated ? "" : problem, pace, nowMs);
        if (!outdated) {
            failedUploads.increment();
            warn(tenure, problem, nowMs);
        }
        startDue();
    }

    private void warn(Tenure tenure, String problem, long nowMs) {
        if (!warned || nowMs - warnedMs >= WARNING_MS) {
            warned = true;
            warnedMs = nowMs;
            LOG.warn(
                    "the upload of {} to the remote store failed (will retry): {}",
                    tenure.partition.name(),
                    problem);
        }
    }

    /** Any thread. */
    public void collect(Samples samples) {
        samples.counter(
                "mlog_remote_failed_uploads",
                "Uploads to the remote store that failed.",
                (double) failedUploads.sum());
    }
}
