package io.mlog.groups.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.TierPlan;
import io.mlog.features.FeatureContext;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.ReplayGroups;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.groups.GroupService;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * How far the groups of this broker's coordinator are behind, in the partitions that this broker
 * has a replica of, and what that leaves out. Each scrape shows what was found since the one
 * before, and begins the next search, which may read from the disk. Any thread.
 */
public final class GroupLagMetrics implements MetricSource {
    /** Most figures: a page of more is no use to anybody. */
    private static final int MOST = 10_000;

    /** Every figure repeats its group's name, which may have 32,767 characters. */
    private static final int MAX_GROUP_NAME_LENGTH = 255;

    private final BooleanSupplier coordinates;
    private final GroupService groups;
    private final FeatureContext broker;
    private final Executor work;
    private final InstantSource clock;
    private final AtomicBoolean searching = new AtomicBoolean();
    private volatile Found found = new Found();

    private record Lag(String group, TopicPartition partition, long records, double seconds) {}

    /** A group's partitions of one topic that have no current lag here. */
    private record Unknown(String group, String topic, int partitions) {}

    /** The steps of one search fill it in turn, and then it no longer changes. */
    private static final class Found {
        final List<Lag> lags = new ArrayList<>();
        final List<Unknown> unknown = new ArrayList<>();
        int omittedGroups;

        boolean isFull() {
            return lags.size() >= MOST || unknown.size() >= MOST;
        }
    }

    /**
     * Searches nothing before the first scrape.
     *
     * @param coordinates whether this broker has started a coordinator
     * @param work may wait for the disk; bounded, rejecting when full
     */
    public GroupLagMetrics(
            BooleanSupplier coordinates,
            GroupService groups,
            FeatureContext broker,
            Executor work,
            InstantSource clock) {
        this.coordinates = coordinates;
        this.groups = groups;
        this.broker = broker;
        this.work = work;
        this.clock = clock;
    }

    @Override
    public void collect(Samples samples) {
        Found last = found;
        samples.gauge(
                "mlog_group_lag_omitted_groups",
                "Groups of this coordinator that the lag metrics leave out, entirely or for some topics.",
                last.omittedGroups);
        for (Unknown each : last.unknown) {
            samples.gauge(
                    "mlog_group_lag_unknown_partitions",
                    "The group's partitions of the topic whose lag is not reported, or may be too low.",
                    each.partitions,
                    "group",
                    each.group,
                    "topic",
                    each.topic);
        }
        for (Lag lag : last.lags) {
            String[] labels = {
                "group", lag.group,
                "topic", lag.partition.topic(),
                "partition", Integer.toString(lag.partition.partition())
            };
            samples.gauge(
                    "mlog_group_lag_records",
                    "Consumer lag of the group in the partition, in offsets, as of the previous scrape.",
                    (double) lag.records,
                    labels);
            samples.gauge(
                    "mlog_group_lag_seconds",
                    "Age of the first record after the group's committed offset; a lower bound if that record is only in the remote store.",
                    lag.seconds,
                    labels);
        }
        if (coordinates.getAsBoolean() && searching.compareAndSet(false, true)) {
            search().whenComplete((next, failure) -> {
                found = next == null ? new Found() : next;
                searching.set(false);
            });
        }
    }

    private CompletableFuture<Found> search() {
        CompletableFuture<Found> done = new CompletableFuture<>();
        groups.list()
                .whenComplete((all, failure) ->
                        searchNext(
                                all == null ? Collections.emptyIterator() : all.iterator(),
                                new Found(),
                                done));
        return done;
    }

    /** Asking for the offsets of an unloaded group would load it. */
    private static boolean isShown(GroupListing group) {
        return !group.state().equals(GroupListing.UNLOADED)
                && group.group().length() <= MAX_GROUP_NAME_LENGTH;
    }

    /** One group at a time, until the page is full. */
    private void searchNext(
            Iterator<GroupListing> rest, Found next, CompletableFuture<Found> done) {
        while (rest.hasNext()) {
            GroupListing group = rest.next();
            if (group.type().equals("share") || ReplayGroups.contains(group.group())) {
                continue;
            }
            if (!isShown(group) || next.isFull()) {
                next.omittedGroups++;
                continue;
            }
            CompletableFuture<?> added = add(group.group(), next);
            if (!added.isDone()) {
                added.thenRun(() -> searchNext(rest, next, done));
                return;
            }
        }
        done.complete(next);
    }

    private CompletableFuture<?> add(String group, Found next) {
        return groups.committed(group)
                .thenAcceptAsync(committed -> add(group, committed, next), work)
                .exceptionally(unreadable -> {
                    next.omittedGroups++;
                    return null;
                });
    }

    private void add(String group, Map<TopicPartition, CommittedOffset> committed, Found next) {
        MetadataImage image = broker.log().image();
        Map<String, Integer> unknown = new HashMap<>();
        committed.forEach((name, position) -> {
            Partition replica = next.isFull() ? null : broker.hosted().find(name);
            if (replica != null) {
                next.lags.add(lag(group, replica, position.offset()));
            }
            image.partition(name)
                    .map(partition -> replica != null && isCurrent(partition) ? 0 : 1)
                    .ifPresent(count -> unknown.merge(name.topic(), count, Integer::sum));
        });
        if (next.unknown.size() + unknown.size() > MOST) {
            next.omittedGroups++;
        } else {
            unknown.forEach((topic, count) -> next.unknown.add(new Unknown(group, topic, count)));
        }
    }

    /** Whether this broker's replica knows the high watermark. */
    private boolean isCurrent(PartitionImage partition) {
        return partition.hasLeader() && partition.isr().contains(broker.self().brokerId());
    }

    private Lag lag(String group, Partition partition, long committed) {
        List<OffsetGap> gaps = partition.tiered().remote().gaps();
        long from = OffsetGap.next(gaps, committed);
        long end = partition.highWatermark();
        long unread = from < end ? firstUnread(partition, from) : end;
        long records = unread < end ? OffsetGap.records(gaps, from, end) : 0;
        double seconds =
                records == 0
                        ? 0
                        : Math.max(ageOf(partition, unread), remoteAgeOf(partition, unread));
        return new Lag(group, partition.name(), records, seconds);
    }

    private static long firstUnread(Partition partition, long committed) {
        try {
            return partition.skipHidden(committed);
        } catch (IOException | MlogException unreadable) {
            return committed;
        }
    }

    /**
     * A lower bound from the metadata, which matters when the local log of a quiet partition is
     * empty. A single remaining offset may be a transaction marker, which is no lag.
     */
    private double remoteAgeOf(Partition partition, long offset) {
        RemoteLog remote = partition.tiered().remote();
        if (!partition.tiered().isOnlyRemote(offset)
                || OffsetGap.records(remote.gaps(), offset, partition.highWatermark()) <= 1) {
            return 0;
        }
        long newestMs =
                offset < remote.oldest().end()
                        ? remote.oldest().ageFromMs()
                        : TierPlan.ageFromMs(remote.maxTimestampMs(), remote.uploadedMs());
        return Math.max(0, clock.millis() - newestMs) / 1000.0;
    }

    private double ageOf(Partition partition, long offset) {
        // For a record that is only in the remote store, the first local record gives a lower
        // bound.
        long from = Math.max(offset, partition.log().logStartOffset());
        try {
            RecordsSlice slice = partition.log().read(from, 1, partition.highWatermark(), true);
            try {
                ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
                if (slice.sizeBytes() < BatchHeader.SIZE) {
                    return 0;
                }
                slice.read(0, header);
                long stampMs = BatchHeader.maxTimestamp(header, 0);
                return stampMs < 0 ? 0 : Math.max(0, clock.millis() - stampMs) / 1000.0;
            } finally {
                slice.release();
            }
        } catch (IOException | MlogException unreadable) {
            return 0; // Whoever reads the records learns of it.
        }
    }
}
