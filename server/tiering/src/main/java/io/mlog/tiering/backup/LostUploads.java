package io.mlog.tiering.backup;

import io.mlog.core.metadata.RecoveryPlan;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.core.tiering.StoredTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.CorruptObjectException;
import io.mlog.storage.remote.Manifest;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the uploads that a quorum recovery has left without metadata. The survivor may have missed
 * the lost voters' last commits, whose objects then look like garbage but can be the only copy of
 * their records.
 *
 * <p>After a recovery, the {@link Collector} deletes nothing until this cluster has uploaded the
 * same records, or an operator has released them. That also keeps the lost voters' backups
 * restorable, and lets any controller repeat the search. A marker in {@link ClaimFiles} ends the
 * pause. Any thread; blocks, except for {@link #report}. The monitor guards the search.
 */
final class LostUploads {
    private static final Logger LOG = LoggerFactory.getLogger(LostUploads.class);
    private static final int MAX_NAMES = 5;
    private static final long NEVER = Long.MAX_VALUE;

    /** Half of the jump, because the lost voters may have raised an epoch further. */
    private static final int EPOCH_JUMP = RecoveryPlan.SKIPPED_EPOCHS / 2;

    private final RemoteObjects objects;
    private final Supplier<MetadataImage> images;
    private final Collector.StoredBatches batches;

    /** The number of the last recovery that is known to need no objects. */
    private final AtomicLong settled = new AtomicLong();

    /**
     * The partitions with such uploads, each with the remote end offset at which to compare again.
     * Null before the search. It only shrinks, so a topic that is deleted later is not added.
     */
    private @Nullable Map<TopicIdPartition, Long> suspects;

    private volatile ClaimReport.@Nullable Recovered report;

    LostUploads(
            RemoteObjects objects,
            Supplier<MetadataImage> images,
            Collector.StoredBatches batches) {
        this.objects = objects;
        this.images = images;
        this.batches = batches;
    }

    /** Whether the store may have records that only the lost voters knew. */
    synchronized boolean mayExist() throws IOException {
        long recovery = RecoveryPlan.recoveriesOf(images.get());
        if (recovery <= settled.get()) {
            return false;
        }
        // A wrong store lists no uploads.
        objects.confirm();
        if (new ClaimFiles(objects.store(), objects.cluster()).isSettled(recovery)) {
            settled.accumulateAndGet(recovery, Math::max);
            return false;
        }
        Map<TopicIdPartition, Long> open = suspects == null ? storedPartitions() : suspects;
        MetadataImage image = images.get();
        open.replaceAll(
                (id, end) -> StoredTopics.logOf(image, id).end() >= end ? compare(id, image) : end);
        open.values().removeIf(end -> end < 0);
        objects.confirm();
        suspects = open;
        if (open.isEmpty()) {
            settle(recovery);
            return false;
        }
        List<String> names =
                open.keySet().stream()
                        .map(id -> nameOf(id, image))
                        .sorted()
                        .limit(MAX_NAMES)
                        .toList();
        report = new ClaimReport.Recovered(objects.cluster(), open.size(), names);
        return true;
    }

    /** Gives the uploads up. Returns false if this cluster was never recovered. */
    boolean release() throws IOException {
        long recovery = RecoveryPlan.recoveriesOf(images.get());
        if (recovery > 0) {
            settle(recovery);
        }
        return recovery > 0;
    }

    /** What the last search has found. */
    Optional<ClaimReport> report() {
        return RecoveryPlan.recoveriesOf(images.get()) <= settled.get()
                ? Optional.empty()
                : Optional.ofNullable(report);
    }

    private void settle(long recovery) throws IOException {
        new ClaimFiles(objects.store(), objects.cluster()).settle(recovery);
        settled.accumulateAndGet(recovery, Math::max);
    }

    private Map<TopicIdPartition, Long> storedPartitions() throws IOException {
        ObjectStore store = objects.store();
        Map<TopicIdPartition, Long> all = new HashMap<>();
        for (TopicId topic : StoredLogs.topics(store, objects.cluster())) {
            StoredLogs.partitions(store, objects.cluster(), topic).forEach(id -> all.put(id, 0L));
        }
        return all;
    }

    /**
     * Returns the remote end offset at which to compare again, or -1 if the partition's remote log
     * has the records of all lost uploads.
     */
    private long compare(TopicIdPartition id, MetadataImage image) {
        try {
            RemoteLog remote = StoredTopics.logOf(image, id);
            Set<String> names = new HashSet<>();
            objects.store().forEach(Keys.directory(objects.cluster(), id), names::add);
            Set<Version> written = new HashSet<>();
            names.forEach(name -> Keys.versionOf(name).ifPresent(written::add));
            PartitionImage partition = knownAtRecovery(id, image).orElse(null);
            if (partition == null) {
                return written.isEmpty() ? -1 : NEVER;
            }
            long again = -1;
            for (Version lost : lost(written, remote, partition.leaderEpoch())) {
                if (!names.contains(Keys.manifest(lost))) {
                    return NEVER;
                }
                again = Math.max(again, compare(id, remote, objects.manifest(id, lost)));
            }
            return again;
        } catch (CorruptObjectException corrupt) {
            LOG.debug("the lost uploads of {} cannot be compared", id, corrupt);
            return NEVER;
        } catch (IOException | MlogException failure) {
            LOG.debug("the lost uploads of {} cannot be compared (will retry)", id, failure);
            return 0;
        }
    }

    /** Two logs that have the same leader epoch at an offset are equal up to that offset. */
    private long compare(TopicIdPartition id, RemoteLog remote, Manifest lost) throws IOException {
        if (lost.end() <= lost.start()) {
            return -1;
        }
        if (remote.end() < lost.end()) {
            return lost.end();
        }
        return remote.start() < lost.end()
                        && batches.reach(id, remote, lost.end() - 1, lost.lastEpoch())
                ? -1
                : NEVER;
    }

    /**
     * The attempts from before a recovery whose sequence the survivor had not committed. The first
     * attempt after the recovery shows that sequence.
     */
    private static List<Version> lost(Set<Version> written, RemoteLog remote, int leaderEpoch) {
        TreeMap<Long, Integer> firstSequences = new TreeMap<>();
        firstSequences.put((long) leaderEpoch, remote.version().sequence() + 1);
        for (Version each : written) {
            firstSequences.merge((long) each.leaderEpoch(), each.sequence(), Math::min);
        }
        return written.stream()
                .filter(each ->
                        firstSequences
                                .tailMap((long) each.leaderEpoch() + EPOCH_JUMP)
                                .values()
                                .stream()
                                .anyMatch(first -> first <= each.sequence()))
                .toList();
    }

    /**
     * Also empty for a partition that was added after the recovery. The lost voters may have added
     * it too, and its epochs would not distinguish their objects.
     */
    private static Optional<PartitionImage> knownAtRecovery(
            TopicIdPartition id, MetadataImage image) {
        List<PartitionImage> all = StoredTopics.writersOf(image, id.topicId());
        return id.partition() < all.size()
                ? Optional.of(all.get(id.partition()))
                        .filter(each -> all.get(0).leaderEpoch() - each.leaderEpoch() < EPOCH_JUMP)
                : Optional.empty();
    }

    private static String nameOf(TopicIdPartition id, MetadataImage image) {
        String directory = Keys.directory(image.clusterId(), id);
        return image.topic(id.topicId())
                .map(topic -> "%s-%d in %s".formatted(topic.name(), id.partition(), directory))
                .orElse("an unknown topic in " + directory);
    }
}
