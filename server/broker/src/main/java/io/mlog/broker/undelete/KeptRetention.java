package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.undelete.KeptRangeCopy;
import io.mlog.storage.undelete.KeptRetentionLog;
import io.mlog.storage.undelete.UndeletableRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the segments that a shortened retention removes from this broker's logs, in the kept
 * directories of the retention entries. The logs use the newest metadata to decide whether to keep
 * a segment. That is never older than their configs, so no segment is deleted between the two
 * changes.
 *
 * <p>Any thread that may block. The lock orders the changes of the directories.
 */
public final class KeptRetention {
    private static final Logger LOG = LoggerFactory.getLogger(KeptRetention.class);

    private final int brokerId;
    private final DataDirectory directory;
    private final HostedPartitions hosted;
    private final Supplier<MetadataImage> metadata;
    private final LongSupplier deletionMs;
    private final ReentrantLock lock = new ReentrantLock();

    /** The entries as they were when their directories were last trimmed. Guarded by the lock. */
    private Map<TopicId, KeptTopic.Cause> trimmed = Map.of();

    /**
     * The directories that need no further {@link #prepare}, so that a request that has timed out
     * succeeds when it is repeated. Guarded by the lock.
     */
    private final Set<TopicIdPartition> complete = new HashSet<>();

    private String lastFailure = ""; // guarded by the lock

    /** Must be created before any log is opened. */
    public KeptRetention(FeatureContext broker) {
        this(
                broker.self().brokerId(),
                broker.directory(),
                broker.hosted(),
                broker.log()::image,
                () -> broker.clock().limit(broker.clock().millis()));
    }

    KeptRetention(
            int brokerId,
            DataDirectory directory,
            HostedPartitions hosted,
            Supplier<MetadataImage> metadata,
            LongSupplier deletionMs) {
        this.brokerId = brokerId;
        this.directory = directory;
        this.hosted = hosted;
        this.metadata = metadata;
        this.deletionMs = deletionMs;
        directory.keepSegmentsOf(id -> keepsSegments(metadata.get(), id));
    }

    /** A linked copy applies no retention. It loses only what its source has deleted. */
    private static boolean keepsSegments(MetadataImage image, TopicId topic) {
        return image.kept().retentionOf(topic).isPresent()
                && !image.links().view(topic, 0).isCopy();
    }

    /**
     * Collects the segments that have left the logs. Does nothing during a {@link #prepare}.
     *
     * @param expire whether to apply the former retention to all directories. That also happens
     *     whenever an entry has changed, so that erased records go at once.
     */
    public void step(boolean expire) {
        MetadataImage image = metadata.get();
        if (image.kept().retentions().isEmpty() || !lock.tryLock()) {
            return;
        }
        try {
            Map<TopicId, KeptTopic.Cause> causes = new HashMap<>();
            for (TopicId id : image.kept().retentions().values()) {
                KeptTopic entry = image.kept().topic(id).orElseThrow();
                causes.put(id, entry.cause());
                collect(image, entry);
            }
            if (expire || !causes.equals(trimmed)) {
                for (TopicIdPartition each : directory.kept().list()) {
                    if (causes.containsKey(each.topicId())) {
                        settle(each, List.of());
                    }
                }
                trimmed = causes;
                complete.removeIf(each -> !causes.containsKey(each.topicId()));
            }
            lastFailure = "";
        } catch (IOException failure) {
            if (!failure.toString().equals(lastFailure)) {
                lastFailure = failure.toString();
                LOG.error("cannot keep segments for an undeletion (will retry): {}", lastFailure);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * What this broker has of these retention entries. An empty range marks the start of each live
     * log that has lost records, which shows where the kept records should end. Reads no batch.
     */
    List<KeptReplica> list(Collection<TopicId> ids) throws IOException {
        List<KeptReplica> found = new ArrayList<>();
        ids.forEach(id -> metadata.get().kept().topic(id).ifPresent(it -> addStarts(it, found)));
        step(false);
        MetadataImage image = metadata.get();
        for (TopicIdPartition each : directory.kept().list()) {
            KeptTopic entry = image.kept().topics().get(each.topicId());
            if (ids.contains(each.topicId())
                    && entry != null
                    && entry.cause() instanceof KeptTopic.Retention retention) {
                KeptRetentionLog log = log(entry, each.partition());
                long floor = retention.floor(each.partition());
                for (UndeletableRange range :
                        directory.kept().exclusively(() -> log.ranges(floor))) {
                    found.add(
                            replica(
                                    entry,
                                    each.partition(),
                                    new ReturnPlan.Range(range.startOffset(), range.endOffset()),
                                    range.lastEpoch(),
                                    range.bytes()));
                }
            }
        }
        return found;
    }

    private void addStarts(KeptTopic entry, List<KeptReplica> found) {
        TopicImage source = metadata.get().topic(entry.source()).orElse(null);
        if (source == null || !(entry.cause() instanceof KeptTopic.Retention retention)) {
            return;
        }
        for (int i = 0; i < source.partitions().size(); i++) {
            Partition live = live(entry, i);
            long start = live == null ? 0 : live.tiered().startOffset();
            if (start > retention.floor(i)) {
                found.add(replica(entry, i, new ReturnPlan.Range(start, start), -1, 0));
            }
        }
    }

    private KeptReplica replica(
            KeptTopic entry, int index, ReturnPlan.Range range, int lastEpoch, long bytes) {
        return new KeptReplica(
                brokerId,
                entry.id(),
                entry.name(),
                index,
                KeptReplica.Kind.RETENTION,
                range.from(),
                range.to(),
                range.to(),
                true,
                lastEpoch,
                bytes);
    }

    /** Makes each directory of the entry a complete log. Reads all batch headers. */
    void prepare(KeptTopic entry) throws IOException {
        lock.lock();
        try {
            collect(metadata.get(), entry);
            for (TopicIdPartition each : directory.kept().list()) {
                if (each.topicId().equals(entry.id())) {
                    settle(each, List.of());
                    prepare(entry, each);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void prepare(KeptTopic entry, TopicIdPartition target) throws IOException {
        KeptRetentionLog log = log(entry, target.partition());
        long first =
                ReturnPlan.firstUsable(
                        log.ranges(0).stream()
                                .map(it -> new ReturnPlan.Range(it.startOffset(), it.endOffset()))
                                .toList(),
                        entry.remote().getOrDefault(target.partition(), RemoteLog.NONE));
        directory.kept().update(target, state -> state.startingAt(first));
        Partition live = live(entry, target.partition());
        KeptRetentionLog.Outcomes outcomes =
                (producers, offset) ->
                        live == null
                                ? List.of()
                                : live.log().firstMarkers(producers, offset, live.highWatermark());
        if (!complete.contains(target) && log.complete(outcomes)) {
            complete.add(target);
        }
    }

    KeptRangeCopy copyOf(TopicIdPartition target) throws IOException {
        return new KeptRangeCopy(directory, log(retention(target), target.partition()));
    }

    /** Runs a step of a copy, unless the entry was undeleted or discarded meanwhile. */
    void change(TopicIdPartition target, KeptRangeCopy.Change change) throws IOException {
        lock.lock();
        try {
            directory
                    .kept()
                    .exclusively(() -> {
                        KeptTopic entry = retention(target);
                        int index = target.partition();
                        complete.remove(target);
                        change.apply(
                                limits(
                                        (KeptTopic.Retention) entry.cause(),
                                        index,
                                        live(entry, index)));
                        return target;
                    });
        } finally {
            lock.unlock();
        }
    }

    private KeptTopic retention(TopicIdPartition target) throws IOException {
        return metadata.get()
                .kept()
                .topic(target.topicId())
                .filter(entry -> entry.cause() instanceof KeptTopic.Retention)
                .orElseThrow(
                        () -> new IOException("no retention entry has the ID " + target.topicId()));
    }

    private void collect(MetadataImage image, KeptTopic entry) throws IOException {
        TopicImage source = image.topic(entry.source()).orElse(null);
        for (int i = 0; source != null && i < source.partitions().size(); i++) {
            Partition live = live(entry, i);
            if (live != null) {
                TopicIdPartition target = new TopicIdPartition(entry.id(), i);
                live.log().kept().handOver(arriving -> settle(target, arriving));
            }
        }
    }

    /** The entry is read again under the monitor, which an undeletion and a discard also take. */
    private void settle(TopicIdPartition target, List<Path> arriving) throws IOException {
        if (!arriving.isEmpty()) {
            complete.remove(target);
        }
        try {
            directory
                    .kept()
                    .exclusively(() -> {
                        KeptTopic entry = metadata.get().kept().topics().get(target.topicId());
                        if (entry != null && entry.cause() instanceof KeptTopic.Retention cause) {
                            int index = target.partition();
                            log(entry, index)
                                    .collect(arriving, limits(cause, index, live(entry, index)));
                        }
                        return target;
                    });
        } catch (IOException failure) {
            boolean full = failure instanceof NoSpaceException || directory.diskSpace().full();
            // Without new segments, what has failed is the removal of erased records.
            if (!full || arriving.isEmpty()) {
                throw failure;
            }
            LOG.warn(
                    "the disk is full, so these segments cannot be kept for an undeletion: {}",
                    arriving);
        }
        for (Path file : arriving) {
            directory.files().delete(file);
        }
    }

    private KeptRetentionLog.Limits limits(
            KeptTopic.Retention cause, int index, @Nullable Partition live) {
        RetentionPolicy former = cause.former();
        return new KeptRetentionLog.Limits(
                cause.floor(index),
                former.ms() < 0 ? Long.MIN_VALUE : deletionMs.getAsLong() - former.ms(),
                former.bytes() < 0
                        ? Long.MAX_VALUE
                        : former.bytes() - (live == null ? 0 : live.log().sizeBytes()));
    }

    private @Nullable Partition live(KeptTopic entry, int index) {
        String name =
                metadata.get().topic(entry.source()).map(TopicImage::name).orElse(entry.name());
        Partition partition = hosted.find(new TopicPartition(name, index));
        return partition != null && partition.topicId().equals(entry.source()) ? partition : null;
    }

    private KeptRetentionLog log(KeptTopic entry, int index) {
        return new KeptRetentionLog(
                directory, new PartitionName(new TopicPartition(entry.name(), index), entry.id()));
    }
}
