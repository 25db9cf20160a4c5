package io.mlog.links.cutover;

import static io.mlog.links.cutover.MovingTopic.listed;
import static io.mlog.links.cutover.MovingTopic.names;
import static java.util.Objects.requireNonNull;

import io.mlog.core.links.CutoverRules;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.LinkTask;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupConfigSync;
import io.mlog.links.sync.GroupSync;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes following topics writable without losing a record: it waits for a small lag, fences the
 * source, waits until both logs end at the same stable offset, copies the group offsets and
 * promotes. A failure before the promotion lifts the fence. {@link CutoverRules} decides.
 */
public final class Cutover implements Switch {
    /** The source is fenced only if the operator's command has polled this recently. */
    private static final long ATTENDED_MS = 1_000;

    private static final long ABANDONED_MS = 30_000;

    private final FeatureContext context;
    private final Sources sources;
    private final LinkProgress progress;
    private final SourceFence fence;
    private final GroupSync groups;
    private final GroupConfigSync groupConfigs;
    private final List<LinkTask> beforeFence;
    private final CutoverChecks checks;

    /** {@code beforeFence} copies what the link no longer copies after the promotion. */
    public Cutover(
            FeatureContext context,
            Sources sources,
            LinkProgress progress,
            SourceFence fence,
            GroupSync groups,
            GroupConfigSync groupConfigs,
            CutoverChecks checks,
            List<LinkTask> beforeFence) {
        this.context = context;
        this.sources = sources;
        this.progress = progress;
        this.fence = fence;
        this.groups = groups;
        this.groupConfigs = groupConfigs;
        this.beforeFence = List.copyOf(beforeFence);
        this.checks = checks;
    }

    @Override
    public Response plan(
            Link link,
            List<String> names,
            Request request,
            boolean acceptsMissingOffsets,
            Caller user) {
        List<MovingTopic> topics = MovingTopic.unpromoted(context.log().image(), link, names);
        return topics.isEmpty()
                ? nothingToPromote(names)
                : checks.plan(link, topics, request.noFence(), acceptsMissingOffsets, user);
    }

    static Response nothingToPromote(List<String> names) {
        return Response.plan(
                "already promoted: " + listed(names), List.of(), List.of(), List.of(), List.of());
    }

    @Override
    public void run(SwitchJob job) {
        List<String> names =
                names(MovingTopic.unpromoted(context.log().image(), job.link(), job.topics()));
        if (!names.isEmpty()) {
            new Attempt(job, names).run();
        }
    }

    @Override
    public void abort(SwitchJob job) {
        if (liftFence(job)) {
            return;
        }
        if (selected(job).stream()
                .allMatch(topic -> topic.linked().state() == LinkState.PROMOTED)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the topics are already promoted: use 'mlog link rollback %s' to return to the source"
                            .formatted(job.link().name()));
        }
        job.note("no following topic was fenced, so nothing was changed");
    }

    /** Lifts the fences of the topics that still follow, and returns whether there were any. */
    private boolean liftFence(SwitchJob job) {
        List<String> lifted = new ArrayList<>();
        job.retry(() -> {
            // An isolated controller may not know that its successor has promoted the topics.
            LinkSteps.await(context.log().barrier());
            job.check();
            List<String> fenced =
                    names(SourceFence.recorded(MovingTopic.in(LinkState.FOLLOWING, selected(job))));
            fence.lift(job.link(), fenced);
            lifted.addAll(fenced);
        });
        if (!lifted.isEmpty()) {
            job.note(
                    "removed the fence: the source accepts writes to %s again"
                            .formatted(listed(lifted)));
        }
        return !lifted.isEmpty();
    }

    /** The job's topics that still exist. */
    private List<MovingTopic> selected(SwitchJob job) {
        Set<String> names = Set.copyOf(job.topics());
        return MovingTopic.all(context.log().image(), job.link()).stream()
                .filter(topic -> names.contains(topic.name()))
                .toList();
    }

    /** The state of one run, owned by the job's thread. */
    private final class Attempt {
        private final SwitchJob job;
        private final List<String> names;
        private final boolean fenced;
        private final CutoverRules rules;

        /** The source's ends as last read. */
        private Map<TopicPartition, SourceEnds.End> ends = Map.of();

        private long endsReadAtMs;
        private long smallestLag = Long.MAX_VALUE;
        private boolean mayBePromoted;
        private @Nullable OffsetWait finalOffsets;

        Attempt(SwitchJob job, List<String> names) {
            this.job = job;
            this.names = names;
            this.fenced = !job.request().noFence();
            this.rules =
                    new CutoverRules(
                            fenced ? CutoverRules.QUIET_MS : CutoverRules.UNFENCED_QUIET_MS);
        }

        void run() {
            try {
                job.retry(() -> checks.requireOnSource(job.link(), topics()));
                job.retry(() -> checks.requireGroupConfigs(job, names));
                beforeFence.forEach(this::synchronize);
                job.retry(() -> groupConfigs.copyForCutover(job.link(), names, job.user()));
                OffsetWait early =
                        new OffsetWait(job, groups.beforeFence(job.link(), names), this::nowMs);
                job.await(() -> {
                    requireAttended();
                    topics();
                    return early.obstacle();
                });
                job.await(this::catchUp);
                if (fenced) {
                    job.status("fencing the source");
                    job.retry(() -> fence.apply(job.link(), names));
                    job.note("fenced %s on the source".formatted(Plural.of(names.size(), "topic")));
                }
                job.await(this::drainAndCopyOffsets);
                promote();
            } catch (RuntimeException failure) {
                undo();
                throw failure;
            }
            job.note("promoted %s: move the clients to this cluster".formatted(listed(names)));
            awaitLeaders(job, progress, selected(job));
            List<MovingTopic> others =
                    MovingTopic.in(
                            LinkState.FOLLOWING,
                            MovingTopic.all(context.log().image(), job.link()));
            if (!others.isEmpty()) {
                job.note("still following the source: " + listed(names(others)));
            }
        }

        private void requireAttended() {
            if (job.unattendedMs() > ABANDONED_MS) {
                throw new MlogException(ErrorCode.INVALID_REQUEST, "its command was interrupted");
            }
        }

        /** Copies up to the source's ends in rounds, until a round is short. */
        private Optional<String> catchUp() {
            requireAttended();
            long fromMs = nowMs();
            List<MovingTopic> topics = topics();
            if (ends.isEmpty()) {
                readEnds(topics);
                endsReadAtMs = nowMs();
            }
            Map<TopicPartition, Partition> local = progress.of(job.link());
            Optional<String> stalled = stalled(topics, local);
            if (stalled.isPresent()) {
                ends = Map.of();
                return stalled;
            }
            long behind = 0;
            long lag = 0;
            for (CutoverRules.Ends each : compare(topics, local)) {
                behind += Math.max(0, each.sourceEnd() - each.committed());
                lag +=
                        Math.max(
                                        each.sourceEnd(),
                                        requireNonNull(local.get(each.partition())).sourceEnd())
                                - each.committed();
            }
            if (lag < smallestLag) {
                smallestLag = lag;
                job.progressed();
            }
            if (behind == 0) {
                ends = Map.of();
                if (CutoverRules.lagIsSmall(nowMs() - endsReadAtMs, nowMs() - fromMs)
                        && job.unattendedMs() <= ATTENDED_MS) {
                    return Optional.empty();
                }
            }
            return Optional.of(
                    "waiting for the link to catch up: the lag is " + Plural.of(lag, "offset"));
        }

        /** A task's lasting failure is already a finding, and may concern other topics. */
        private void synchronize(LinkTask task) {
            job.retry(() -> {
                try {
                    task.run(job.link());
                } catch (Exception failure) {
                    if (failure instanceof MlogException known && SwitchJob.isTransient(known)) {
                        throw known;
                    }
                    job.note(
                            "configs, ACLs or quotas may differ from the source: "
                                    + failure.getMessage());
                }
            });
        }

        private Optional<String> drainAndCopyOffsets() {
            Optional<String> obstacle = obstacle();
            if (obstacle.isEmpty()) {
                if (finalOffsets == null) {
                    job.status("copying the group offsets");
                    finalOffsets =
                            new OffsetWait(job, groups.afterFence(job.link(), names), this::nowMs);
                }
                OffsetWait offsets = finalOffsets;
                Optional<String> awaited = offsets.obstacle();
                if (awaited.isPresent()) {
                    return awaited;
                }
                // The source may have been written while the offsets were copied.
                obstacle = obstacle();
                if (obstacle.isEmpty()) {
                    offsets.notes().forEach(job::note);
                }
            }
            finalOffsets = null;
            return obstacle;
        }

        private Optional<String> obstacle() {
            List<MovingTopic> topics = topics();
            Map<TopicPartition, Partition> local = progress.of(job.link());
            long fromMs = nowMs();
            readEnds(topics);
            return stalled(topics, local)
                    .or(() -> rules.obstacle(compare(topics, local), fromMs, nowMs()));
        }

        private void promote() {
            List<LinkStep> steps = new ArrayList<>();
            for (MovingTopic topic : topics()) {
                // The metadata rejects too few offsets, if a partition has just been added.
                steps.add(
                        new LinkStep.CutOver(
                                topic.id(),
                                topic.partitions().stream()
                                        .map(ends::get)
                                        .filter(Objects::nonNull)
                                        .map(SourceEnds.End::logEnd)
                                        .toList(),
                                fenced));
            }
            job.check();
            try {
                // This is not retried, because the ends would be outdated by then.
                LinkSteps.commit(context.log(), steps);
            } catch (MlogException failure) {
                mayBePromoted = failure.code() == ErrorCode.REQUEST_TIMED_OUT;
                throw failure;
            }
        }

        /**
         * The fence stays if the promotion may still take effect, or both clusters would accept
         * writes.
         */
        private void undo() {
            String reason = "the promotion may still take effect";
            try {
                if (fenced && !mayBePromoted) {
                    liftFence(job);
                }
            } catch (MlogException failure) {
                reason = failure.reason();
            }
            if (fenced
                    && !SourceFence.recorded(MovingTopic.in(LinkState.FOLLOWING, selected(job)))
                            .isEmpty()) {
                job.note(
                        "the source may still be fenced (%s): repeat the command, or add --abort to remove the fence"
                                .formatted(reason));
            }
        }

        private void readEnds(List<MovingTopic> topics) {
            SourceEnds read = SourceEnds.read(sources.of(job.link()), MovingTopic.images(topics));
            CutoverChecks.requireNoneMissing(job.link(), read.missing());
            ends = read.partitions();
        }

        private Optional<String> stalled(
                List<MovingTopic> topics, Map<TopicPartition, Partition> local) {
            List<TopicPartition> partitions = MovingTopic.partitions(topics);
            return ends.keySet().equals(new HashSet<>(partitions))
                    ? CutoverChecks.notCopying(partitions, local)
                    : Optional.of(
                            "the topics have %s partitions on the source and %s here"
                                    .formatted(ends.size(), partitions.size()));
        }

        private List<CutoverRules.Ends> compare(
                List<MovingTopic> topics, Map<TopicPartition, Partition> local) {
            return MovingTopic.partitions(topics).stream()
                    .map(name -> {
                        SourceEnds.End there = requireNonNull(ends.get(name));
                        Partition here = requireNonNull(local.get(name));
                        return new CutoverRules.Ends(
                                name,
                                there.logEnd(),
                                there.lastStable(),
                                here.highWatermark(),
                                here.lastStableOffset());
                    })
                    .toList();
        }

        /** The current topics. Throws if one has been stopped, or if the link has been paused. */
        private List<MovingTopic> topics() {
            List<MovingTopic> topics = MovingTopic.named(context.log().image(), job.link(), names);
            List<String> blockers = CutoverChecks.inMetadata(job.link(), topics);
            if (!blockers.isEmpty()) {
                throw new MlogException(ErrorCode.INVALID_REQUEST, blockers.getFirst());
            }
            return topics;
        }

        private long nowMs() {
            return context.timer().nowMs();
        }
    }

    /** Waits until the leaders of promoted topics accept writes. A failure undoes nothing. */
    static void awaitLeaders(SwitchJob job, LinkProgress progress, List<MovingTopic> topics) {
        try {
            job.await(() -> {
                Set<TopicPartition> led = progress.of(job.link()).keySet();
                return MovingTopic.partitions(topics).stream()
                        .filter(name -> !led.contains(name))
                        .findFirst()
                        .map(name -> "waiting for the leader of " + name);
            });
        } catch (MlogException failure) {
            job.note(
                    "not all partitions accept writes yet (%s): run 'mlog why cluster'"
                            .formatted(failure.reason()));
        }
    }
}
