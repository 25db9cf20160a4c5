package io.mlog.links.cutover;

import static io.mlog.links.cutover.MovingTopic.listed;
import static io.mlog.links.cutover.MovingTopic.names;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.sync.GroupConfigSync;
import io.mlog.links.sync.SchemaSync;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Makes following topics writable without contacting the source. The leaders abort the open
 * transactions and append a gap on their own; each topic is promoted once its gaps are committed.
 */
public final class Failover implements Switch {
    /** A source that has responded this recently is probably still running. */
    private static final long RECENT_MS = 3_000;

    private final FeatureContext context;
    private final LinkProgress progress;
    private final GroupConfigSync groupConfigs;

    public Failover(FeatureContext context, LinkProgress progress, GroupConfigSync groupConfigs) {
        this.groupConfigs = groupConfigs;
        this.context = context;
        this.progress = progress;
    }

    @Override
    public Response plan(
            Link link,
            List<String> names,
            Request request,
            boolean acceptsMissingOffsets,
            Caller user) {
        List<MovingTopic> topics = MovingTopic.unpromoted(context.log().image(), link, names);
        if (topics.isEmpty()) {
            return Cutover.nothingToPromote(names);
        }
        List<String> blockers = new ArrayList<>();
        for (MovingTopic topic : topics) {
            CutoverChecks.afterRollback(link, topic).ifPresent(blockers::add);
            if (!topic.linked().truncations().isEmpty()) {
                blockers.add(
                        "%s is being truncated: repeat the command, or select other topics with --topics"
                                .formatted(topic.name()));
            }
        }
        List<String> warnings =
                losses(
                        link.name(),
                        MovingTopic.partitions(MovingTopic.in(LinkState.FOLLOWING, topics)),
                        progress.of(link));
        warnings.add(
                "a transaction can be committed in some partitions and aborted in others, and group offsets can be ahead of a processor's output");
        warnings.add("the source is not fenced: keep producers away from it if it returns");
        warnings.add(
                link.sourceIsMlog()
                        ? "a later return to the source removes its uncopied records, and saves them in files"
                        : "a rollback to Kafka will not be possible after a failover");
        return Response.plan(
                "The failover makes %s writable in this cluster, without the source: %s"
                        .formatted(Plural.of(topics.size(), "topic"), listed(names(topics))),
                names(topics),
                List.of(),
                warnings,
                blockers);
    }

    /** What these partitions lose, as far as their leaders know the source. */
    static List<String> losses(
            String link, List<TopicPartition> partitions, Map<TopicPartition, Partition> local) {
        List<String> uncopied = new ArrayList<>();
        List<TopicPartition> unknown = new ArrayList<>();
        List<TopicPartition> open = new ArrayList<>();
        long lost = 0;
        long oldestMs = -1;
        boolean failing = false;
        for (TopicPartition name : partitions) {
            Partition here = local.get(name);
            if (here != null && here.lastStableOffset() < here.highWatermark()) {
                open.add(name);
            }
            if (here == null || here.sourceEnd() < 0 || here.sourceEndAgeMs() < 0) {
                unknown.add(name);
                continue;
            }
            oldestMs = Math.max(oldestMs, here.sourceEndAgeMs());
            failing |= here.error().isPresent();
            if (here.sourceEnd() > here.logEndOffset()) {
                lost += here.sourceEnd() - here.logEndOffset();
                uncopied.add(
                        "%s offsets %s to %s"
                                .formatted(name, here.logEndOffset(), here.sourceEnd() - 1));
            }
        }
        List<String> losses = new ArrayList<>();
        if (oldestMs >= 0 && oldestMs < RECENT_MS && !failing) {
            losses.add(
                    "the source still responds: 'mlog link cutover %s' would lose nothing"
                            .formatted(link));
        }
        if (lost > 0) {
            losses.add(
                    "at least %s not copied, and will be lost: %s"
                            .formatted(
                                    Plural.of(lost, "offset is", "offsets are"), listed(uncopied)));
        }
        if (oldestMs >= 0) {
            losses.add(
                    "records that the source accepted after its last response, up to %s s ago, will be lost"
                            .formatted(oldestMs / 1000 + 1));
        }
        if (!unknown.isEmpty()) {
            losses.add(
                    "the source's end is unknown for %s: all uncopied records will be lost"
                            .formatted(listed(unknown)));
        }
        if (!open.isEmpty()) {
            losses.add("open transactions will be aborted in " + listed(open));
        }
        return losses;
    }

    @Override
    public void run(SwitchJob job) {
        job.retry(() ->
                LinkSteps.commit(
                        context.log(),
                        pending(job).stream()
                                .map(topic -> new LinkStep.BeginFailover(topic.id()))
                                .toList()));
        try {
            job.await(() -> promoteReady(job));
        } finally {
            // Some topics may be promoted although others have timed out.
            groupConfigs.adoptForFailover(job.link(), job.user(), job::note);
        }
        job.note("promoted %s: move the clients to this cluster".formatted(listed(job.topics())));
        job.note("new records follow a gap of %s offsets".formatted(RemoteLog.GAP_OFFSETS));
        Cutover.awaitLeaders(
                job, progress, MovingTopic.named(context.log().image(), job.link(), job.topics()));
    }

    /** A partition without a leader delays only its own topic. */
    private Optional<String> promoteReady(SwitchJob job) {
        Map<TopicPartition, Partition> local = progress.of(job.link());
        List<TopicPartition> waiting = new ArrayList<>();
        Map<String, LinkStep> ready = new TreeMap<>();
        for (MovingTopic topic : pending(job)) {
            List<Long> offsets = new ArrayList<>();
            for (TopicPartition name : topic.partitions()) {
                Partition here = local.get(name);
                if (here == null || here.promotionOffset() < 0) {
                    waiting.add(name);
                } else {
                    offsets.add(here.promotionOffset());
                }
            }
            if (offsets.size() == topic.image().partitions().size()) {
                ready.put(topic.name(), new LinkStep.FinishFailover(topic.id(), offsets));
            }
        }
        if (!ready.isEmpty()) {
            new SchemaSync(context).raiseIds(List.copyOf(ready.keySet()));
            LinkSteps.commit(context.log(), List.copyOf(ready.values()));
            job.note(
                    "the copied records end before these offsets: "
                            + listed(
                                    local.values().stream()
                                            .filter(each -> ready.containsKey(each.topic()))
                                            .map(each ->
                                                    "%s-%s at %s"
                                                            .formatted(
                                                                    each.topic(),
                                                                    each.partition(),
                                                                    each.copiedEndOffset()))
                                            .sorted()
                                            .toList()));
            job.progressed();
        }
        return waiting.isEmpty()
                ? Optional.empty()
                : Optional.of("waiting for the leaders and in-sync replicas of " + listed(waiting));
    }

    private List<MovingTopic> pending(SwitchJob job) {
        return MovingTopic.unpromoted(context.log().image(), job.link(), job.topics());
    }

    @Override
    public void abort(SwitchJob job) {
        throw new MlogException(
                ErrorCode.INVALID_REQUEST,
                "a failover cannot be aborted, because it has changed the logs: repeat it to finish it");
    }
}
