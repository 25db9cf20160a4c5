package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy;
import io.mlog.core.links.OffsetCopy.Offset;
import io.mlog.core.links.OffsetCopy.Partition;
import io.mlog.core.links.OffsetCopy.Seen;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.copy.LinkProgress;
import io.mlog.links.sync.GroupOffsets.Group;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.services.text.ShellWord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One pass over the groups of a link, a few groups at a time. The failure of one group does not
 * stop the others. One thread; every method blocks.
 */
final class GroupRound {
    private static final int MAX_SENTENCES = 20;
    private static final String SHARE_RESET = "share.auto.offset.reset";

    private final FeatureContext context;
    private final Link link;
    private final LinkProgress progress;
    private final OffsetHistory history;
    private final SourceBrokers brokers;
    private final GroupOffsets source;
    private final GroupOffsets local;
    private final boolean seesAllGroups;
    private final List<MlogException> failures = new ArrayList<>();
    private final Map<String, Omission> omitted = new TreeMap<>();
    private final Map<TopicPartition, Long> sourceEnds = new HashMap<>();
    private Map<TopicPartition, DescribeLinkedPartitions.Partition> leaders = Map.of();
    private boolean leadersAreFresh;

    /** What a pass does with the offsets that differ. */
    enum Mode {
        COPY,
        /** Also fails for a group with offsets in an open transaction. */
        COPY_SETTLED,
        /** Only records which groups have moved. */
        OBSERVE
    }

    /** A group's partitions as they were read, and the offsets that were then committed. */
    record Result(String group, boolean hasMembers, List<Partition> partitions, OffsetCopy copy) {
        Offset localOffset(Partition partition) {
            return copy.commits().getOrDefault(partition.name(), partition.local());
        }

        Stream<Partition> differing() {
            return partitions.stream()
                    .filter(each -> localOffset(each).offset() != each.wanted().offset());
        }

        boolean isAhead(Partition partition) {
            return localOffset(partition).offset() > partition.wanted().offset();
        }
    }

    /** A group's offset in a following partition that is not being copied. */
    record Omission(String group, TopicPartition partition, boolean stopped) {
        String sentence() {
            return "group '%s' has an offset in %s, which %s"
                    .formatted(
                            group,
                            partition,
                            stopped
                                    ? "is stopped: see 'mlog why cluster'"
                                    : "is not being copied yet");
        }
    }

    GroupRound(
            LocalCoordinators here,
            SourceBrokers brokers,
            Link link,
            LinkProgress progress,
            OffsetHistory history) {
        this.context = here.context();
        this.link = link;
        this.progress = progress;
        this.history = history;
        this.brokers = brokers;
        seesAllGroups = brokers.groups().areAllListed();
        source = new GroupOffsets(brokers, name -> linked(name).isPresent());
        local = new GroupOffsets(here, name -> linked(name).isPresent());
        history.retain(group -> source.find(group).isPresent());
    }

    /** After a failover, the same offset may name different records in the two clusters. */
    static boolean takesOffsets(LinkedTopic topic) {
        return !topic.failedOver() && !topic.rolledBack();
    }

    /** Handles up to {@code count} groups from that name on, and returns the name of the next. */
    Optional<String> copy(String first, int count, Mode mode, Consumer<Result> results) {
        List<Group> groups = source.from(first);
        copy(groups.subList(0, Math.min(count, groups.size())), mode, results);
        return groups.stream().skip(count).map(Group::name).findFirst();
    }

    /** Handles all groups but these. */
    void copyExcept(Set<String> done, Mode mode, Consumer<Result> results) {
        copy(
                source.from("").stream().filter(group -> !done.contains(group.name())).toList(),
                mode,
                results);
    }

    private void copy(List<Group> groups, Mode mode, Consumer<Result> results) {
        inBatches(
                groups,
                batch -> {
                    var there = source.read(batch, mode == Mode.COPY_SETTLED);
                    var here = local.read(batch, false);
                    leadersAreFresh = false;
                    forEach(
                            batch,
                            group -> {
                                List<Partition> partitions =
                                        partitions(
                                                group,
                                                GroupOffsets.of(there, group),
                                                GroupOffsets.of(here, group));
                                if (!partitions.isEmpty()) {
                                    results.accept(copy(group, partitions, mode));
                                }
                            });
                });
    }

    private Result copy(Group group, List<Partition> partitions, Mode mode) {
        String name = group.name();
        local.requireSameKind(group);
        boolean hasMembers = local.find(name).filter(Group::hasMembers).isPresent();
        boolean joined =
                hasMembers
                        || (everJoined(group)
                                && !history.of(name).everJoined()
                                && partitions.stream().noneMatch(Partition::followsAgain));
        OffsetCopy copy = OffsetCopy.decide(hasMoved(name), joined, partitions);
        if (mode == Mode.OBSERVE) {
            copy = new OffsetCopy(copy.moved(), Map.of());
        }
        record(name, copy.moved());
        Result result = new Result(name, hasMembers, partitions, copy);
        remember(group, result, false);
        try {
            local.write(group, copy.commits());
        } catch (MlogException e) {
            if (e.code() != ErrorCode.NON_EMPTY_GROUP) {
                throw e;
            }
            record(name, true);
            return new Result(name, true, partitions, new OffsetCopy(true, Map.of()));
        }
        remember(group, result, mode != Mode.OBSERVE);
        return result;
    }

    /** Says how a group's offsets differ in these partitions, and what to do. */
    String describe(Result result, List<Partition> partitions) {
        Partition first = partitions.getFirst();
        long here = result.localOffset(first).offset();
        String text =
                "Group '%s' has offset %d in %s on the source, and %s here%s."
                        .formatted(
                                result.group(),
                                first.source().offset(),
                                first.name(),
                                here == OffsetCopy.NONE ? "none" : Long.toString(here),
                                partitions.size() == 1
                                        ? ""
                                        : " (%d partitions differ)".formatted(partitions.size()));
        if (!result.copy().moved()) {
            return text;
        }
        text += " The group was used in this cluster, so it keeps its local offsets.";
        return first.promoted() || belongsHere(result, first) || result.hasMembers()
                ? text
                : text
                        + " Only if that was a trial, run mlog group delete %s before the cutover to copy them again."
                                .formatted(ShellWord.of(result.group()));
    }

    /** Whether a differing offset is that of an application which has moved to this cluster. */
    boolean belongsHere(Result result, Partition partition) {
        if (partition.promoted()) {
            return result.copy().moved();
        }
        boolean afterCutover =
                context.log().image().links().topicsOf(link.name()).stream()
                        .anyMatch(topic -> topic.state() != LinkState.FOLLOWING);
        return result.isAhead(partition)
                && (result.hasMembers() || (result.copy().moved() && afterCutover));
    }

    /** Kafka stores a share partition's start offset only with the first acknowledgement. */
    Stream<String> unstartedShareGroups() {
        return source.unstarted().entrySet().stream()
                .filter(each -> !hasMoved(each.getKey()) && !hasResetPolicy(each.getKey()))
                .map(each ->
                        "Share group '%s' has no start offset in %s on the source. In such partitions it skips the existing records here, unless you run this before its consumers move: mlog config --group %s --set %s=earliest"
                                .formatted(
                                        each.getKey(),
                                        each.getValue(),
                                        ShellWord.of(each.getKey()),
                                        SHARE_RESET));
    }

    private boolean hasResetPolicy(String group) {
        return context.log().image().configs(ConfigOwner.group(group)).containsKey(SHARE_RESET);
    }

    /** One for each group that failed. */
    List<MlogException> failures() {
        return failures;
    }

    /** One for each group with such an offset. */
    Collection<Omission> omitted() {
        return omitted.values();
    }

    /** Sentences about the offsets that this round could not copy, and that no retry will copy. */
    List<String> missing() {
        return Stream.of(
                        seesAllGroups ? Stream.<String>empty() : Stream.of(SourceGroups.HIDDEN),
                        failures.stream()
                                .filter(e -> !e.code().retriable())
                                .map(MlogException::reason),
                        omitted.values().stream().filter(Omission::stopped).map(Omission::sentence))
                .flatMap(sentences -> sentences)
                .limit(MAX_SENTENCES)
                .toList();
    }

    boolean seesAllGroups() {
        return seesAllGroups;
    }

    GroupOffsets source() {
        return source;
    }

    GroupOffsets local() {
        return local;
    }

    boolean sourceHas(TopicPartition partition) {
        return partition.partition() < brokers.partitions(partition.topic());
    }

    /** The source's high watermark, at a time during this round. */
    long sourceEnd(TopicPartition partition) {
        return sourceEnds.computeIfAbsent(partition, brokers::highWatermark);
    }

    private List<Partition> partitions(
            Group group, Map<TopicPartition, Offset> there, Map<TopicPartition, Offset> here) {
        // An outdated high watermark would undo what a later round has copied.
        if (!leadersAreFresh
                && there.entrySet().stream()
                        .anyMatch(
                                each -> each.getValue().offset() > highWatermark(each.getKey()))) {
            leaders = progress.of(link);
            leadersAreFresh = true;
        }
        Map<TopicPartition, Seen> seen = history.of(group.name()).offsets();
        List<Partition> partitions = new ArrayList<>();
        new TreeMap<>(there)
                .forEach((name, offset) ->
                        linked(name.topic())
                                .ifPresent(topic -> {
                                    boolean promoted = topic.state() != LinkState.FOLLOWING;
                                    if (context.log().image().partition(name).isEmpty()
                                            || !(promoted || topic.copies(name.partition()))) {
                                        if (!promoted) {
                                            omitted.putIfAbsent(
                                                    group.name(),
                                                    new Omission(
                                                            group.name(),
                                                            name,
                                                            topic.stopped()
                                                                    .containsKey(
                                                                            name.partition())));
                                        }
                                        return;
                                    }
                                    long end =
                                            promoted
                                                    ? topic.cutoverOffset(name.partition())
                                                    : highWatermark(name);
                                    if (end < 0) {
                                        throw new MlogException(
                                                ErrorCode.LEADER_NOT_AVAILABLE,
                                                "the offsets of group '%s' wait for a leader of %s in this cluster"
                                                        .formatted(group.name(), name));
                                    }
                                    partitions.add(
                                            new Partition(
                                                    name,
                                                    promoted,
                                                    end,
                                                    offset,
                                                    here.getOrDefault(name, Offset.ABSENT),
                                                    Optional.ofNullable(seen.get(name))));
                                }));
        return partitions;
    }

    Optional<LinkedTopic> linked(String topic) {
        return inLink(topic).filter(GroupRound::takesOffsets);
    }

    private Optional<LinkedTopic> inLink(String topic) {
        return context.log()
                .image()
                .links()
                .topic(brokers.topicId(topic))
                .filter(found -> found.link().equals(link.name()));
    }

    private long highWatermark(TopicPartition partition) {
        var leader = leaders.get(partition);
        return leader == null ? -1 : leader.highWatermark();
    }

    private void remember(Group group, Result result, boolean committed) {
        Map<TopicPartition, Seen> seen = new HashMap<>(history.of(group.name()).offsets());
        seen.keySet().removeIf(partition -> inLink(partition.topic()).isEmpty());
        for (Partition each : result.partitions()) {
            seen.put(each.name(), each.seen(result.localOffset(each).offset(), committed));
        }
        history.put(group.name(), new OffsetHistory.Entry(everJoined(group), seen));
    }

    /** A share group has its protocol type from the first copy on. */
    private boolean everJoined(Group group) {
        return !group.isShare()
                && local.find(group.name())
                        .filter(here -> !here.protocolType().isEmpty())
                        .isPresent();
    }

    boolean hasMoved(String group) {
        return context.log().image().links().movedGroupsOf(link.name()).contains(group);
    }

    private void record(String group, boolean moved) {
        if (moved != hasMoved(group)) {
            LinkSteps.commit(
                    context.log(),
                    List.of(
                            new LinkStep.MoveGroups(
                                    link.name(),
                                    moved ? Set.of(group) : Set.of(),
                                    moved ? Set.of() : Set.of(group))));
        }
    }

    void inBatches(List<Group> groups, Consumer<List<Group>> action) {
        for (int from = 0; from < groups.size(); from += GroupOffsets.GROUPS_AT_ONCE) {
            history.copying.lock();
            try {
                action.accept(
                        groups.subList(
                                from, Math.min(groups.size(), from + GroupOffsets.GROUPS_AT_ONCE)));
            } finally {
                history.copying.unlock();
            }
        }
    }

    void forEach(List<Group> batch, Consumer<Group> action) {
        for (Group group : batch) {
            try {
                action.accept(group);
            } catch (MlogException e) {
                if (e.code() == ErrorCode.NOT_READY
                        || e.code() == ErrorCode.BROKER_NOT_AVAILABLE
                        || e.code() == ErrorCode.REQUEST_TIMED_OUT) {
                    throw e; // Every other group would wait for the same timeout.
                }
                failures.add(e);
            }
        }
    }
}
