package io.mlog.broker.groups;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.tiering.TierPlan;
import io.mlog.metrics.MetricSource;
import io.mlog.metrics.Samples;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.records.BatchHeader;
import io.mlog.records.RecordsSlice;
import io.mlog.services.CommittedOffset;
import io.mlog.services.GroupListing;
import io.mlog.services.GroupService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * How far the groups of this broker's coordinator are behind, in the partitions that this broker
 * has a replica of. Each scrape shows what was found since the one before, and begins the next
 * search, which may read from the disk. Any thread.
 */
public final class GroupLagMetrics implements MetricSource {
    /** Most figures: a page of more is no use to anybody. */
    private static final int MOST = 10_000;

    /** Every figure repeats its group's name, which may have 32,767 characters. */
    private static final int MAX_GROUP_NAME_LENGTH = 255;

    private final BooleanSupplier coordinates;
    private final GroupService groups;
    private final HostedPartitions hosted;
    private final Executor work;
    private final InstantSource clock;
    private final AtomicBoolean searching = new AtomicBoolean();
    private volatile List<Lag> found = List.of();

    private record Lag(String group, TopicPartition partition, long records, double seconds) {}

    /**
     * Searches nothing before the first scrape.
     *
     * @param coordinates whether this broker has started a coordinator
     * @param work may wait for the disk; bounded, rejecting when full
     */
    public GroupLagMetrics(
            BooleanSupplier coordinates,
            GroupService groups,
            HostedPartitions hosted,
            Executor work,
            InstantSource clock) {
        this.coordinates = coordinates;
        this.groups = groups;
        this.hosted = hosted;
        this.work = work;
        this.clock = clock;
    }

    @Override
    public void collect(Samples samples) {
        for (Lag lag : found) {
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
                    "Age of the first record after the group's committed offset.",
                    lag.seconds,
                    labels);
        }
        if (coordinates.getAsBoolean() && searching.compareAndSet(false, true)) {
            search().whenComplete((lags, failure) -> {
                found = lags == null ? List.of() : lags;
                searching.set(false);
            });
        }
    }

    private CompletableFuture<List<Lag>> search() {
        CompletableFuture<List<Lag>> done = new CompletableFuture<>();
        groups.list()
                .whenComplete((all, failure) ->
                        searchNext(
                                all == null
                                        ? Collections.emptyIterator()
                                        : all.stream().filter(GroupLagMetrics::isShown).iterator(),
                                new ArrayList<>(),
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
            Iterator<GroupListing> rest, List<Lag> lags, CompletableFuture<List<Lag>> done) {
        while (rest.hasNext() && lags.size() < MOST) {
            CompletableFuture<?> added = add(rest.next().group(), lags);
            if (!added.isDone()) {
                added.thenRun(() -> searchNext(rest, lags, done));
                return;
            }
        }
        done.complete(List.copyOf(lags));
    }

    /** A group that was deleted meanwhile has no lag. */
    private CompletableFuture<?> add(String group, List<Lag> lags) {
        return groups.committed(group)
                .thenAcceptAsync(committed -> add(group, committed, lags), work)
                .exceptionally(gone -> null);
    }

    private void add(String group, Map<TopicPartition, CommittedOffset> committed, List<Lag> lags) {
        committed.forEach((name, position) -> {
            Partition partition = hosted.find(name);
            if (partition != null && lags.size() < MOST) {
                long end = partition.highWatermark();
                long unread =
                        position.offset() < end ? firstUnread(partition, position.offset()) : end;
                long records = unread < end ? end - position.offset() : 0;
                double seconds =
                        records == 0
                                ? 0
                                : Math.max(
                                        ageOf(partition, unread), remoteAgeOf(partition, unread));
                lags.add(new Lag(group, name, records, seconds));
            }
        });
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
        if (!partition.tiered().isOnlyRemote(offset) || partition.highWatermark() - offset <= 1) {
            return 0;
        }
        RemoteLog remote = partition.tiered().remote();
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
