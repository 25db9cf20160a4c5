package io.mlog.storage.undelete;

import io.mlog.model.TopicIdPartition;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.KeptDirectories;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.KeptSegment;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The directory that collects one replica's segments for a retention entry. Each segment has an
 * empty label file that is named after its {@link KeptSegment}, so a listing reads no batch. The
 * label is durable before the segment arrives. A segment without a label was written by {@link
 * #complete}.
 *
 * <p>The caller orders all calls for one directory. They block, and can be repeated after a crash.
 */
public final class KeptRetentionLog {
    /** Recovery deletes temporary files when the directory is opened as a log. */
    private static final String LABEL = ".held" + CheckedFile.TEMPORARY;

    private static final int WINDOW_BYTES = 64 << 10;

    /**
     * What the former retention would keep now.
     *
     * @param floor the records below it were deleted for good
     * @param oldestMs a segment whose newest record is older has expired
     * @param bytes the former size limit less the size of the live log, which can be negative
     */
    public record Limits(long floor, long oldestMs, long bytes) {}

    /** Looks up how transactions ended that were open at an offset. */
    public interface Outcomes {
        List<MarkerBatch> of(Set<Long> producerIds, long offset) throws IOException;
    }

    private final FileStore store;
    private final Path directory;
    private final KeptDirectories kept;
    private final PartitionName name;
    private final TopicIdPartition key;

    /** The directory of {@code name}, which has the entry's ID. It need not exist. */
    public KeptRetentionLog(DataDirectory data, PartitionName name) {
        this.store = data.files();
        this.kept = data.kept();
        this.name = name;
        this.key = new TopicIdPartition(name.topicId(), name.topicPartition().partition());
        this.directory = kept.path(key);
    }

    /**
     * Moves the waiting segments here that are within the limits; the caller deletes the others.
     * Deletes the segments here that are beyond the limits, and the directory with the last one.
     */
    public void collect(List<Path> waiting, Limits limits) throws IOException {
        Map<KeptSegment, Path> offered = new HashMap<>();
        for (Path file : waiting) {
            offered.putIfAbsent(
                    KeptSegment.of(file, KeptSegment.IN_LOG_DIRECTORY).orElseThrow(), file);
        }
        collect(offered, limits);
    }

    void collect(Map<KeptSegment, Path> offered, Limits limits) throws IOException {
        Map<KeptSegment, Path> present = segments();
        Map<KeptSegment, Path> all = new HashMap<>(offered);
        all.putAll(present);
        List<KeptSegment> wanted = within(limits, all);
        List<KeptSegment> arriving =
                wanted.stream().filter(it -> !present.containsKey(it)).toList();
        if (!arriving.isEmpty() || wanted.size() < present.size()) {
            deleteAllBut(wanted, arriving);
        }
        if (!arriving.isEmpty()) {
            moveIn(arriving, all);
        }
        if (wanted.isEmpty()) {
            store.deleteTree(directory);
            return;
        }
        long start = Math.max(limits.floor, wanted.getFirst().startOffset());
        if (start > wanted.getFirst().baseOffset()) {
            kept.update(key, state -> state.startingAt(start));
        }
    }

    /** Stops hiding the offsets from {@code from} on, which another broker has kept. */
    void reveal(long from, long to) throws IOException {
        for (KeptSegment old : labeled()) {
            long start = Math.max(from, old.baseOffset());
            if (old.baseOffset() < to && start < old.startOffset()) {
                var label =
                        new KeptSegment(
                                old.baseOffset(),
                                start,
                                old.endOffset(),
                                old.lastEpoch(),
                                old.newestMs());
                store.rename(old.file(directory, LABEL), label.file(directory, LABEL));
                store.syncDirectory(directory);
            }
        }
        kept.update(key, state -> state.startingAtMost(from));
    }

    /** Whether the segments from {@code offset} on use up the size limit. */
    boolean isFullFrom(long offset, Limits limits) throws IOException {
        long bytes = 0;
        for (KeptSegment segment : labeled()) {
            bytes += segment.baseOffset() >= offset ? sizeBytes(log(segment)) : 0;
        }
        return bytes >= limits.bytes;
    }

    /** The offsets that the directory has from {@code floor} on. */
    public List<UndeletableRange> ranges(long floor) throws IOException {
        long first = Math.max(floor, kept.state(key).startOffset());
        List<UndeletableRange> ranges = new ArrayList<>();
        for (KeptSegment segment : inOrder(segments().keySet())) {
            first = ranges.isEmpty() ? Math.max(first, segment.startOffset()) : first;
            long start = Math.max(first, segment.baseOffset());
            if (start < segment.endOffset()) {
                ranges.add(
                        new UndeletableRange(
                                start,
                                segment.endOffset(),
                                segment.lastEpoch(),
                                sizeBytes(log(segment))));
            }
        }
        return UndeletableRange.joined(ranges);
    }

    /**
     * Makes the segments one log. Fills missing offsets, and appends the commit markers that the
     * transactions at the end have in the live log. The leader aborts the other open transactions.
     *
     * @return whether the outcome of every transaction was known
     */
    public boolean complete(Outcomes outcomes) throws IOException {
        List<KeptSegment> segments = inOrder(segments().keySet());
        if (segments.isEmpty()) {
            return true;
        }
        deleteUnlabeled(segments, _ -> true);
        boolean resolved;
        try (SegmentWriter writer = new SegmentWriter(store, directory)) {
            for (int i = 0; i < segments.size(); i++) {
                long base = segments.get(i).baseOffset();
                if (!writer.fillUpTo(base)) {
                    throw new IOException(
                            "%s lacks offsets %d to %d, so its transactions cannot be resolved"
                                    .formatted(directory, writer.endOffset(), base - 1));
                }
                long next = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : -1;
                follow(segments.get(i), next, writer);
            }
            List<MarkerBatch> markers = outcomes.of(writer.openTransactions(), writer.endOffset());
            resolved = markers.size() == writer.openTransactions().size();
            for (MarkerBatch marker : markers) {
                if (marker.commit()) {
                    writer.append(marker);
                }
            }
        }
        store.syncDirectory(directory);
        return resolved;
    }

    /** A replica that was copied again can have segments that overlap the next one. */
    private void follow(KeptSegment segment, long nextBase, SegmentWriter writer)
            throws IOException {
        long end = nextBase < 0 ? segment.endOffset() : Math.min(segment.endOffset(), nextBase);
        try (StoreFile file = store.open(log(segment), FileStore.Open.WRITE)) {
            BatchWalk walk =
                    new BatchWalk(
                            file,
                            log(segment),
                            new BatchBoundary(segment.baseOffset(), 0),
                            (int) file.size(),
                            ByteBuffer.allocate(WINDOW_BYTES));
            while (walk.next()) {
                if (walk.nextOffset() > end && walk.position() > 0) {
                    file.truncate(walk.position());
                    file.force();
                    return;
                }
                writer.existing(walk.header());
            }
        } catch (CorruptBatchException _) {
            writer.corruptUpTo(end);
        }
    }

    /** Applies the limits as retention does: to the oldest segments only. */
    private List<KeptSegment> within(Limits limits, Map<KeptSegment, Path> files)
            throws IOException {
        List<KeptSegment> distinct = new ArrayList<>();
        for (KeptSegment segment : inOrder(files.keySet())) {
            if (segment.endOffset() > Math.max(limits.floor, segment.baseOffset())
                    && (distinct.isEmpty() || !distinct.getLast().covers(segment))) {
                distinct.add(segment);
            }
        }
        int first = distinct.size();
        for (long newerBytes = 0; first > 0 && newerBytes < limits.bytes; first--) {
            if (limits.bytes < Long.MAX_VALUE) {
                KeptSegment segment = distinct.get(first - 1);
                newerBytes += sizeBytes(files.getOrDefault(segment, log(segment)));
            }
        }
        while (first < distinct.size() && distinct.get(first).newestMs() < limits.oldestMs) {
            first++;
        }
        return distinct.subList(first, distinct.size());
    }

    /**
     * Deletes the other labeled segments, durably, because an arriving one can take their names.
     * What {@link #complete} wrote stays if it still fits: an undeletion may be in progress.
     */
    private void deleteAllBut(List<KeptSegment> wanted, List<KeptSegment> arriving)
            throws IOException {
        if (!store.isDirectory(directory)) {
            return;
        }
        Set<KeptSegment> staying = new HashSet<>(wanted);
        arriving.forEach(staying::remove);
        List<KeptSegment> before = inOrder(segments().keySet());
        deleteUnlabeled(
                before,
                base ->
                        wanted.isEmpty()
                                || base < wanted.getFirst().baseOffset()
                                || (!arriving.isEmpty()
                                        && base >= arriving.getFirst().baseOffset()));
        for (KeptSegment segment : before) {
            if (!staying.contains(segment)) {
                store.delete(log(segment));
            }
        }
        for (Path file : store.list(directory)) {
            if (KeptSegment.of(file, LABEL).filter(it -> !staying.contains(it)).isPresent()) {
                store.delete(file);
            }
        }
        store.syncDirectory(directory);
    }

    private void deleteUnlabeled(List<KeptSegment> labeled, LongPredicate baseOffsets)
            throws IOException {
        Set<Long> bases = new HashSet<>();
        labeled.forEach(segment -> bases.add(segment.baseOffset()));
        for (SegmentFiles files : SegmentFiles.list(store, directory, "")) {
            if (!bases.contains(files.baseOffset()) && baseOffsets.test(files.baseOffset())) {
                store.delete(files.log());
            }
        }
    }

    private void moveIn(List<KeptSegment> arriving, Map<KeptSegment, Path> files)
            throws IOException {
        kept.create(name);
        for (KeptSegment segment : arriving) {
            try (StoreFile label =
                    store.open(segment.file(directory, LABEL), FileStore.Open.CREATE)) {
                label.force();
            }
        }
        store.syncDirectory(directory);
        for (KeptSegment segment : arriving) {
            Path file = files.getOrDefault(segment, log(segment));
            try (StoreFile content = store.open(file, FileStore.Open.WRITE)) {
                content.force();
            }
            store.rename(file, log(segment));
            store.syncDirectory(directory);
        }
    }

    Path directory() {
        return directory;
    }

    List<KeptSegment> labeled() throws IOException {
        return inOrder(segments().keySet());
    }

    /** The labeled segments that have arrived. */
    private Map<KeptSegment, Path> segments() throws IOException {
        Map<KeptSegment, Path> segments = new HashMap<>();
        if (store.isDirectory(directory)) {
            Set<Path> files = new HashSet<>(store.list(directory));
            for (Path file : files) {
                KeptSegment.of(file, LABEL)
                        .filter(segment -> files.contains(log(segment)))
                        .ifPresent(segment -> segments.put(segment, log(segment)));
            }
        }
        return segments;
    }

    /** Of two segments with the same base offset, the longer one comes first. */
    private static List<KeptSegment> inOrder(Set<KeptSegment> segments) {
        return segments.stream()
                .sorted(
                        Comparator.comparingLong(KeptSegment::baseOffset)
                                .thenComparingLong(segment -> -segment.endOffset())
                                .thenComparingLong(segment -> -segment.startOffset()))
                .toList();
    }

    Path log(KeptSegment segment) {
        return new SegmentFiles(directory, segment.baseOffset()).log();
    }

    private long sizeBytes(Path path) throws IOException {
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            return file.size();
        }
    }
}
