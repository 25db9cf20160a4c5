package io.mlog.broker.undelete;

import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.KeptDirectories;
import io.mlog.storage.file.DiskSpace;
import io.mlog.storage.file.FileStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the disk space of kept entries to records that need it. Only entries of the metadata are
 * dropped, because other kept directories can be the only copy of a live topic. Any thread; blocks.
 */
final class KeptSpace implements DiskSpace.Reclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(KeptSpace.class);

    /** Longer than an undeletion takes from the preparation of the logs to its metadata change. */
    static final long SPARE_MS = 30_000;

    /** Every rejected append needs the droppable bytes, and counting them lists the directory. */
    private static final long RECOUNT_MS = 1000;

    /** The blocks of the small files in a directory without records. */
    private static final long EMPTY_LOG_BYTES = 8192;

    private final FileStore files;
    private final DiskSpace disk;
    private final KeptDirectories kept;
    private final Supplier<MetadataImage> metadata;

    /** The entries that are being undeleted, and until when. Guarded by the kept directories. */
    private final Map<TopicId, Long> spared = new HashMap<>();

    /** The logs of a deleted topic do not change. Guarded by the kept directories. */
    private final Map<TopicId, Size> deletedSizes = new HashMap<>();

    private volatile @Nullable Count counted;

    private record Size(long index, int directories, long bytes) {}

    private record Count(Map<TopicId, KeptTopic> entries, long atMs, long bytes) {}

    private record Entry(
            TopicId id, String name, List<TopicIdPartition> directories, long recordBytes) {
        /** The space that dropping the entry frees. */
        long bytes() {
            return recordBytes > 0 ? recordBytes : directories.size() * EMPTY_LOG_BYTES;
        }
    }

    /** Makes the disk drop kept entries from now on. */
    static KeptSpace of(DataDirectory directory, Supplier<MetadataImage> metadata) {
        KeptSpace space = new KeptSpace(directory, metadata);
        directory.diskSpace().reclaimBy(space);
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
                    counted = null;
                    return spared.put(id, files.uptimeMs() + SPARE_MS) == null;
                });
    }

    /** Whether the disk lacks the headroom that kept entries must leave. */
    boolean isShort() throws IOException {
        return disk.spareBytes() <= 0;
    }

    /** Drops now what the next measurement of the disk would drop. */
    void dropIfShort() throws IOException {
        if (isShort()) {
            counted = null;
            disk.measure();
        }
    }

    /** The topics, with their sizes on this broker, that would be dropped if they were kept now. */
    Set<TopicId> wouldDrop(Map<TopicId, Long> sizes) throws IOException {
        List<Entry> entries = new ArrayList<>(kept.exclusively(this::droppable));
        sizes.forEach((id, bytes) -> entries.add(new Entry(id, "", List.of(), bytes)));
        return select(entries, disk.shortageBytes(sum(entries), disk.rejectedBytes())).stream()
                .map(Entry::id)
                .filter(sizes::containsKey)
                .collect(Collectors.toSet());
    }

    @Override
    public long droppableBytes() {
        Map<TopicId, KeptTopic> entries = metadata.get().kept().topics();
        Count last = counted;
        long nowMs = files.uptimeMs();
        if (last != null && nowMs - last.atMs < RECOUNT_MS && last.entries.equals(entries)) {
            return last.bytes;
        }
        try {
            long bytes = sum(kept.exclusively(this::droppable));
            counted = new Count(entries, nowMs, bytes);
            return bytes;
        } catch (IOException failure) {
            LOG.error("the size of kept data cannot be read: {}", failure.toString());
            return 0;
        }
    }

    @Override
    public boolean drop(long wantedBytes) {
        try {
            return kept.exclusively(() -> drop(select(droppable(), wantedBytes)));
        } catch (IOException failure) {
            LOG.error("kept data cannot be dropped to free disk space: {}", failure.toString());
            return false;
        }
    }

    private boolean drop(List<Entry> entries) throws IOException {
        counted = null;
        for (Entry entry : entries) {
            kept.drop(entry.directories);
            LOG.warn(
                    "the disk is nearly full, so this broker has dropped the {} bytes that it kept of topic '{}' (ID {}); they cannot be undeleted from this broker",
                    entry.recordBytes,
                    entry.name,
                    entry.id);
        }
        disk.reclaimableBytes(Math.max(0, disk.reclaimableBytes() - sum(entries)));
        return !entries.isEmpty();
    }

    /** The first entries that free the wanted bytes, without those that are not needed for that. */
    private static List<Entry> select(List<Entry> entries, long wantedBytes) {
        int count = 0;
        long surplus = -wantedBytes;
        while (count < entries.size() && surplus < 0) {
            surplus += entries.get(count++).bytes();
        }
        List<Entry> selected = new ArrayList<>();
        for (int i = count - 1; i >= 0; i--) {
            Entry entry = entries.get(i);
            if (entry.bytes() <= surplus) {
                surplus -= entry.bytes();
            } else {
                selected.add(entry);
            }
        }
        return selected;
    }

    private static long sum(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::bytes).sum();
    }

    /**
     * This broker's entries: the empty ones, then the oldest. Needs the kept directories' monitor.
     */
    private List<Entry> droppable() throws IOException {
        KeptImage image = metadata.get().kept();
        deletedSizes.keySet().retainAll(image.topics().keySet());
        List<Entry> entries = new ArrayList<>();
        if (image.topics().isEmpty()) {
            return entries;
        }
        Map<TopicId, List<TopicIdPartition>> found =
                kept.list().stream().collect(Collectors.groupingBy(TopicIdPartition::topicId));
        for (KeptTopic entry : image.oldestFirst()) {
            List<TopicIdPartition> directories = found.get(entry.id());
            if (directories != null
                    && spared.getOrDefault(entry.id(), Long.MIN_VALUE) <= files.uptimeMs()) {
                entries.add(
                        new Entry(
                                entry.id(),
                                entry.name(),
                                directories,
                                sizeBytes(entry, directories)));
            }
        }
        entries.sort(Comparator.comparing(entry -> entry.recordBytes > 0));
        return entries;
    }

    private long sizeBytes(KeptTopic entry, List<TopicIdPartition> directories) throws IOException {
        Size size = deletedSizes.get(entry.id());
        if (size == null || size.index != entry.index() || size.directories != directories.size()) {
            size = new Size(entry.index(), directories.size(), sizeBytes(directories));
            if (entry.cause() instanceof KeptTopic.Deletion) {
                deletedSizes.put(entry.id(), size);
            }
        }
        return size.bytes;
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
