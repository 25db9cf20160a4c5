package io.mlog.links.sync;

import io.mlog.core.links.OffsetCopy;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.copy.Readers;
import io.mlog.links.source.Source;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupOffsets.Group;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.Services;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Readers} with the committed offsets in both clusters. A purge usually overtakes
 * many partitions at once, so the last reading is kept. Any broker; guarded by its monitor.
 */
public final class GroupReaders implements Readers {
    private final FeatureContext context;
    private final LocalCoordinators local;
    private final Sources sources;
    private @Nullable Reading last;

    /** The lowest offset of each partition in which a group of the source has committed. */
    private record Reading(Link link, long beganMs, Map<TopicPartition, Long> lowest) {}

    public GroupReaders(FeatureContext context, Services services, Sources sources) {
        this.context = context;
        this.local = new LocalCoordinators(context, services.groups());
        this.sources = sources;
    }

    @Override
    public synchronized boolean arePast(
            Link link, TopicPartition partition, long offset, long sinceMs) {
        Reading reading = last;
        if (reading == null || !reading.link.equals(link) || reading.beganMs <= sinceMs) {
            reading = new Reading(link, context.timer().nowMs(), lowestOffsets(link));
            last = reading;
        }
        return reading.lowest.getOrDefault(partition, OffsetCopy.NONE) >= offset;
    }

    /** Empty if a group is hidden or cannot be read. */
    private Map<TopicPartition, Long> lowestOffsets(Link link) {
        Source source = sources.of(link);
        SourceBrokers brokers = new SourceBrokers(source);
        if (!new SourceGroups(source).areAllListed()) {
            return Map.of();
        }
        LinksImage links = context.log().image().links();
        Predicate<String> linked = topic -> links.topic(brokers.topicId(topic)).isPresent();
        GroupOffsets there = new GroupOffsets(brokers, linked);
        GroupOffsets here = new GroupOffsets(local, linked);
        Map<TopicPartition, Long> lowest = new HashMap<>();
        try {
            there.forEachOffset(
                    there.from(""),
                    (name, offset) -> lowest.merge(name, offset.offset(), Math::min));
            // The other local groups are copies, which trail the source.
            List<Group> usedHere =
                    here.from("").stream()
                            .filter(group ->
                                    group.hasMembers()
                                            || there.find(group.name()).isEmpty()
                                            || links.movedGroupsOf(link.name())
                                                    .contains(group.name()))
                            .toList();
            here.forEachOffset(
                    usedHere,
                    (name, offset) ->
                            lowest.computeIfPresent(
                                    name, (_, other) -> Math.min(other, offset.offset())));
        } catch (MlogException failure) {
            if (failure.code() == ErrorCode.POLICY_VIOLATION) {
                return Map.of();
            }
            throw failure;
        }
        return Map.copyOf(lowest);
    }
}
