package io.mlog.links.rollback;

import static io.mlog.links.cutover.MovingTopic.listed;

import io.mlog.core.links.CutoverRules;
import io.mlog.core.links.Failback;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.links.LinkSteps;
import io.mlog.links.cutover.MovingTopic;
import io.mlog.links.cutover.SourceEnds;
import io.mlog.links.cutover.SourceFence;
import io.mlog.links.cutover.SwitchJob;
import io.mlog.links.source.SourceProperties;
import io.mlog.links.sync.GroupSync;
import io.mlog.links.sync.SourceBrokers;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions.Partition;
import io.mlog.protocol.ReverseLink;
import io.mlog.protocol.SwitchLink;
import io.mlog.protocol.SwitchLink.Action;
import io.mlog.protocol.SwitchLink.Change;
import io.mlog.protocol.SwitchLink.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * One rollback to mlog, after a cutover or a failover. The states in the two clusters show where an
 * interrupted rollback continues, and at most one cluster accepts writes after the first step.
 *
 * <table>
 * <caption>The state of a topic after each step</caption>
 * <tr><th>Step</th><th>This cluster</th><th>The source</th></tr>
 * <tr><td>Fence the source</td><td>PROMOTED</td><td>fenced</td></tr>
 * <tr><td>Truncate it, and reverse the link</td><td>PROMOTED</td><td>FOLLOWING</td></tr>
 * <tr><td>Wait for a small lag, and fence this cluster</td><td>FENCED</td><td>FOLLOWING</td></tr>
 * <tr><td>Cut over the reverse link</td><td>FENCED</td><td>PROMOTED</td></tr>
 * <tr><td>Finish, and delete the reverse link</td><td>rolled back</td><td>not linked</td></tr>
 * <tr><td>Become the standby again</td><td>FOLLOWING</td><td>not linked</td></tr>
 * </table>
 *
 * <p>Owned by the thread of its job or plan.
 */
final class MlogRollback implements Rollback.Steps {
    private final ReturningTopics topics;
    private final SourceFence fence;
    private final GroupSync groups;
    private final SwitchLink.Request request;
    private final MlogClient source;

    /** The local high watermarks that the source must reach in the current round of catching up. */
    private Map<TopicPartition, Partition> goal = Map.of();

    private long goalSetAtMs;
    private long lastLag;

    MlogRollback(
            ReturningTopics topics,
            SourceFence fence,
            GroupSync groups,
            SwitchLink.Request request) {
        this.topics = topics;
        this.fence = fence;
        this.groups = groups;
        this.request = request;
        this.source = new MlogClient(topics.source());
    }

    @Override
    public void plan(List<Change> changes, List<String> warnings) {
        Map<TopicPartition, SourceEnds.End> ends = topics.sourceEnds();
        ReverseLink.Response reverse = check();
        if (hasOtherTopics()) {
            groups.checkCopyBack(topics.link(), topics.names());
        }
        String abort =
                "mlog link rollback %s --abort; the source then remains a read-only copy"
                        .formatted(topics.link().name());
        changes.add(
                new Change(
                        "copy the new records, group offsets, configs, ACLs and quotas through the temporary link "
                                + reverse.name(),
                        abort));
        for (MovingTopic topic : notFollowing(reverse).all()) {
            LinkedTopic linked = topic.linked();
            long tail =
                    ends.entrySet().stream()
                            .filter(end -> end.getKey().topic().equals(topic.name()))
                            .mapToLong(end ->
                                    Math.max(
                                            0,
                                            end.getValue().logEnd()
                                                    - Failback.copiedAtMost(
                                                            linked.cutoverOffset(
                                                                    end.getKey().partition()),
                                                            linked.failedOver())))
                            .sum();
            if (tail > 0 || linked.failedOver()) {
                changes.add(
                        new Change(
                                "truncate the records of topic %s that this cluster has not copied (at least %s)"
                                        .formatted(topic.name(), Plural.of(tail, "offset")),
                                "produce them again from the files *-cut-*.log, which each replica saves in the partition's directory"));
            }
        }
        changes.add(
                new Change(
                        "make the topics writable", "mlog link cutover " + topics.link().name()));
        warnings.add(
                "the source also deletes the records that this cluster has deleted, and may copy compacted and tiered topics again from their start");
        warnings.add(
                "stop the consumers in this cluster before the rollback ends, or they receive some records again on the source");
        warnings.add("users are not returned");
        if (request.reverse()
                        .filter(given ->
                                !new SourceProperties(given.properties()).secrets().isEmpty())
                        .isPresent()
                && !topics.source().properties().protocol().endsWith("SSL")) {
            warnings.add("the credentials of --reverse-config are sent to the source without TLS");
        }
        warnings.addAll(reverse.warnings());
    }

    @Override
    public void run(SwitchJob job) {
        ReturningTopics unfinished = topics.where(topic -> !topic.linked().rolledBack());
        if (!unfinished.names().isEmpty()) {
            if (hasOtherTopics()) {
                job.retry(() -> groups.checkCopyBack(topics.link(), topics.names()));
            }
            job.retry(() -> reverse(job));
            job.await(() -> catchUp(job));
            unfinished.fence(job);
            if (hasOtherTopics()) {
                job.retry(() -> groups.copyBack(topics.link(), topics.names()));
            }
            job.await(() -> cutOver(job, unfinished.names()));
            unfinished.commit(job, topic -> new LinkStep.FinishRollback(topic.id()));
        }
        job.note(
                "the source accepts writes to %s: move the clients to it"
                        .formatted(listed(topics.names())));
        job.retry(() -> send(Optional.empty(), List.of(), true, false));
        groups.beforeAdoption(topics.link().name(), topics.names());
        job.retry(() -> {
            var found = topics.source().metadata(topics.names()).data().topics();
            topics.commit(
                    job,
                    topic ->
                            new LinkStep.AdoptTopic(
                                    topics.link().name(),
                                    topic.id(),
                                    found.find(topic.name()).partitions().stream()
                                            .mapToInt(each -> each.leaderEpoch())
                                            .max()
                                            .orElse(0)));
        });
        job.note("this cluster follows the source again");
    }

    @Override
    public List<String> blockSource(SwitchJob job) {
        List<String> promoted = new ArrayList<>();
        job.retry(() -> {
            ReverseLink.Response reverse = describe();
            if (!reverse.following().isEmpty()) {
                source.runSwitch(cutover(reverse, Action.ABORT, List.of()), _ -> job.check());
                reverse = describe();
            }
            promoted.addAll(
                    topics.names().stream()
                            .filter(Set.copyOf(reverse.promoted())::contains)
                            .toList());
            if (!reverse.following().isEmpty()) {
                job.note("the source remains a read-only copy through its link " + reverse.name());
            }
        });
        return promoted;
    }

    /** The reverse link copies only the offsets in the returning topics. */
    private boolean hasOtherTopics() {
        return MovingTopic.all(topics.context().log().image(), topics.link()).size()
                > topics.names().size();
    }

    /** Checks that the source can read the topics from this cluster. */
    private ReverseLink.Response check() {
        ReverseLink.Response reverse = describe();
        List<ReverseLink.Topic> wanted =
                notFollowing(reverse).all().stream()
                        .map(topic -> adoption(topic, List.of()))
                        .toList();
        return send(connection(reverse), wanted, false, true);
    }

    /** Fences and truncates the source's topics, and makes them follow this cluster. */
    private void reverse(SwitchJob job) {
        ReverseLink.Response reverse = check();
        ReturningTopics adopted = notFollowing(reverse);
        List<ReverseLink.Topic> wanted = new ArrayList<>();
        List<String> tails = new ArrayList<>();
        if (!adopted.names().isEmpty()) {
            fence.apply(topics.link(), adopted.names());
            Map<TopicPartition, Long> ends = adopted.stableSourceEnds();
            SourceBrokers brokers = new SourceBrokers(topics.source());
            for (MovingTopic topic : adopted.all()) {
                // The source may have added partitions that the link never saw.
                if (brokers.partitions(topic.name()) > topic.partitions().size()) {
                    LinkSteps.await(
                            topics.context()
                                    .topics()
                                    .createPartitions(
                                            topic.name(),
                                            brokers.partitions(topic.name()),
                                            List.of(),
                                            false));
                }
            }
            SourceTails search = new SourceTails(job, adopted, brokers, ends);
            adopted.all()
                    .forEach(topic ->
                            wanted.add(adoption(topic, search.truncations(topic, tails::add))));
        }
        job.check();
        send(connection(reverse), wanted, false, false);
        tails.forEach(job::note);
        job.note("the source copies from this cluster through its link " + reverse.name());
    }

    /** Waits in rounds, until the source reaches the local ends soon after they were read. */
    private Optional<String> catchUp(SwitchJob job) {
        long fromMs = nowMs();
        Map<String, String> stalled = describe().stalled();
        Optional<String> obstacle =
                topics.names().stream().map(stalled::get).filter(Objects::nonNull).findFirst();
        if (obstacle.isPresent()) {
            return obstacle.map(reason -> "on the source, " + reason);
        }
        boolean newRound = goal.isEmpty();
        if (newRound) {
            goal = topics.localEnds();
            goalSetAtMs = nowMs();
        }
        Map<TopicPartition, SourceEnds.End> ends = topics.sourceEnds();
        long lag =
                goal.entrySet().stream()
                        .mapToLong(each ->
                                Math.max(
                                        0,
                                        each.getValue().highWatermark()
                                                - ends.getOrDefault(
                                                                each.getKey(),
                                                                new SourceEnds.End(0, 0))
                                                        .logEnd()))
                        .sum();
        if (!newRound && lag < lastLag) {
            job.progressed();
        }
        lastLag = lag;
        if (lag == 0) {
            goal = Map.of();
            if (CutoverRules.lagIsSmall(nowMs() - goalSetAtMs, nowMs() - fromMs)) {
                return Optional.empty();
            }
        }
        return Optional.of(
                "waiting for the source to catch up: the lag is " + Plural.of(lag, "offset"));
    }

    private Optional<String> cutOver(SwitchJob job, List<String> names) {
        ReverseLink.Response reverse = describe();
        if (Set.copyOf(reverse.promoted()).containsAll(names)) {
            return Optional.empty();
        }
        SwitchLink.Response result =
                source.runSwitch(
                        cutover(reverse, Action.START, names),
                        progress -> {
                            job.check();
                            job.status("on the source: " + progress.status());
                        });
        if (result.phase() != Phase.DONE) {
            throw Rollback.impossible("on the source, " + result.status());
        }
        result.notes().stream()
                .filter(note -> !note.startsWith("promoted "))
                .forEach(note -> job.note("the source reports: " + note));
        return Optional.empty();
    }

    /** This cluster has fenced itself, so the source needs only the permission to read it. */
    private SwitchLink.Request cutover(
            ReverseLink.Response reverse, Action action, List<String> names) {
        return new SwitchLink.Request(
                reverse.name(), SwitchLink.Kind.CUTOVER, action, names, true, request.timeoutMs());
    }

    /**
     * A topic that is FENCED here is never truncated on the source, which may have its newer
     * records.
     */
    private ReturningTopics notFollowing(ReverseLink.Response reverse) {
        Set<String> following = Set.copyOf(reverse.following());
        return topics.where(topic ->
                topic.linked().state() == LinkState.PROMOTED && !following.contains(topic.name()));
    }

    /** A repeated command without options keeps the connection of the existing reverse link. */
    private Optional<ReverseLink.Connection> connection(ReverseLink.Response reverse) {
        if (topics.all().stream().allMatch(topic -> topic.linked().rolledBack())
                || (request.reverse().isEmpty()
                        && !(reverse.following().isEmpty() && reverse.promoted().isEmpty()))) {
            return Optional.empty();
        }
        ReverseLink.Connection given =
                request.reverse().orElse(new ReverseLink.Connection(List.of(), Map.of()));
        List<String> advertised =
                topics.context().log().image().brokers().values().stream()
                        .filter(broker -> !broker.fenced())
                        .map(broker ->
                                Objects.requireNonNullElse(
                                                broker.clientAddress(), broker.rpcAddress())
                                        .toString())
                        .sorted()
                        .toList();
        return Optional.of(
                given.from().isEmpty()
                        ? new ReverseLink.Connection(advertised, given.properties())
                        : given);
    }

    private static ReverseLink.Topic adoption(
            MovingTopic topic, List<ReverseLink.Truncation> truncations) {
        List<PartitionImage> partitions = topic.image().partitions();
        return new ReverseLink.Topic(
                topic.id().toString(),
                partitions.size(),
                partitions.stream().mapToInt(PartitionImage::leaderEpoch).max().orElseThrow(),
                truncations);
    }

    private ReverseLink.Response describe() {
        return send(Optional.empty(), List.of(), false, true);
    }

    private ReverseLink.Response send(
            Optional<ReverseLink.Connection> connection,
            List<ReverseLink.Topic> wanted,
            boolean delete,
            boolean dryRun) {
        return source.call(links ->
                links.reverse(
                        new ReverseLink.Request(
                                topics.link().sourceClusterId(),
                                topics.context().log().image().clusterId(),
                                connection,
                                wanted,
                                delete,
                                dryRun)));
    }

    private long nowMs() {
        return topics.context().timer().nowMs();
    }

    @Override
    public void close() {
        source.close();
    }
}
