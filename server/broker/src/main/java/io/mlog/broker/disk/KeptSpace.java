package io.mlog.broker.disk;

import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.KeptDirectories;
import io.mlog.storage.file.DiskSpace;
import io.mlog.storage.file.FileStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the disk space of kept entries to records that need it. Only entries of the metadata are
 * dropped, because other kept directories can be the only copy of a live topic. Any thread; blocks.
 */
final class KeptSpace {
    private static final Logger LOG = LoggerFactory.getLogger(KeptSpace.class);

    /** Longer than an undeletion takes from the preparation of the logs to its metadata change. */
    static final long SPARE_MS = 30_000;

    private final FileStore files;
    private final DiskSpace disk;
    private final KeptDirectories kept;
    private final Supplier<MetadataImage> metadata;

    /** The entries that are being undeleted, and until when. Guarded by the kept directories. */
    private final Map<TopicId, Long> spared = new HashMap<>();

    /** Makes the disk drop kept entries from now on. */
    static KeptSpace of(DataDirectory directory, Supplier<MetadataImage> metadata) {
        KeptSpace space = new KeptSpace(directory, metadata);
        directory.diskSpace().reclaimBy(space::dropOldest);
        return space;
    }

    private KeptSpace(DataDirectory directory, Supplier<MetadataImage> metadata) {
        this.files = directory.files();
        this.disk = directory.diskSpace();
        this.kept = directory.kept();
        this.metadata = metadata;
    }

    /** Drops nothing of an entry for a short time, because an undeletion relies on its logs. */
    void spare(TopicId id) throws IOException {
        var _ =
                kept.exclusively(() -> {
                    spared.values().removeIf(untilMs -> untilMs <= files.uptimeMs());
                    return spared.put(id, files.uptimeMs() + SPARE_MS) == null;
                });
    }

    /** Drops this broker's files of the oldest entries, and returns whether there were any. */
    private boolean dropOldest(long wantedBytes) {
        if (metadata.get().kept().topics().isEmpty()) {
            return false;
        }
        try {
            return kept.exclusively(() -> drop(wantedBytes));
        } catch (IOException failure) {
            LOG.error("kept data cannot be dropped to free disk space: {}", failure.toString());
            return false;
        }
    }

    private boolean drop(long wantedBytes) throws IOException {
        Map<TopicId, List<TopicIdPartition>> found =
                kept.list().stream().collect(Collectors.groupingBy(TopicIdPartition::topicId));
        long freedBytes = 0;
        boolean dropped = false;
        for (KeptTopic entry : metadata.get().kept().oldestFirst()) {
            List<TopicIdPartition> directories = found.get(entry.id());
            if (directories != null
                    && freedBytes < wantedBytes
                    && spared.getOrDefault(entry.id(), Long.MIN_VALUE) <= files.uptimeMs()) {
                long bytes = sizeBytes(directories);
                kept.drop(directories);
                freedBytes += bytes;
                dropped = true;
                LOG.warn(
                        "the disk is nearly full, so this broker has dropped the {} bytes that it kept of topic '{}' (ID {}); they cannot be undeleted from this broker",
                        bytes,
                        entry.name(),
                        entry.id());
            }
        }
        disk.reclaimableBytes(Math.max(0, disk.reclaimableBytes() - freedBytes));
        return dropped;
    }

    /** Whether {@link #measure} has work. The balancer ignores a disk that is half empty. */
    boolean isWorthMeasuring() {
        DiskSpace.Capacity capacity = disk.capacity();
        return disk.reclaimableBytes() > 0
                || (capacity.usedBytes() > capacity.usableBytes()
                        && !metadata.get().kept().topics().isEmpty());
    }

    /** Counts the bytes that could be dropped, so that the balancer moves no replica for them. */
    void measure() {
        Map<TopicId, KeptTopic> entries = metadata.get().kept().topics();
        try {
            disk.reclaimableBytes(
                    sizeBytes(
                            kept.list().stream()
                                    .filter(each -> entries.containsKey(each.topicId()))
                                    .toList()));
        } catch (IOException failure) {
            LOG.debug("the size of kept data cannot be read", failure);
        }
    }

    private long sizeBytes(List<TopicIdPartition> directories) throws IOException {
        long bytes = 0;
        for (TopicIdPartition each : directories) {
            bytes += kept.sizeBytes(each);
        }
        return bytes;
    }
}
