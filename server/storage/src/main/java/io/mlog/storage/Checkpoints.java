package io.mlog.storage;

import io.mlog.model.TopicPartition;
import io.mlog.storage.compaction.CleanerOffset;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.recovery.LogPosition;
import io.mlog.storage.recovery.RecoveryPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of a data directory: recovery points and high watermarks of its logs, and how far
 * they were compacted. Any thread; one writes at a time.
 *
 * <p>Recovery points are collected from the logs <em>while</em> the lock is held: a log that
 * lowered its own before it asked for a write can therefore rely on no older, higher one being
 * written after. Points of partitions that are not open stay as they were read.
 */
public final class Checkpoints {
    private static final Logger LOGGER = LoggerFactory.getLogger(Checkpoints.class);
    public static final String RECOVERY_POINTS = "recovery-point";
    public static final String HIGH_WATERMARKS = "high-watermarks";
    public static final String CLEANER_OFFSETS = "cleaner-offsets";

    private final FileStore store;
    private final Path root;
    private final ConcurrentMap<PartitionName, PartitionLog> logs = new ConcurrentHashMap<>();
    private final Set<PartitionName> unopened = ConcurrentHashMap.newKeySet();

    /** Deleted logs whose entries are still in the files. Guarded by this. */
    private final Set<PartitionName> removed = new HashSet<>();

    // These maps are replaced, never changed.
    private Map<PartitionName, RecoveryPoint> points = Map.of();
    private Map<PartitionName, Long> highWatermarks = Map.of();
    private Map<PartitionName, RecoveryPoint> pointsAtStart = Map.of();
    private Map<PartitionName, Long> highWatermarksAtStart = Map.of();
    private Map<PartitionName, CleanerOffset> cleaned = Map.of();
    private boolean pointsLost;

    Checkpoints(FileStore store, Path root) {
        this.store = store;
        this.root = root;
    }

    /**
     * Reads both. A damaged checkpoint is told and not used.
     *
     * @param fresh whether the directory holds no partition yet
     */
    synchronized void read(boolean fresh) throws IOException {
        Path file = root.resolve(RECOVERY_POINTS);
        CheckedFile.completeReplace(store, file, FileKind.RECOVERY_POINTS);
        if (fresh && !store.exists(file)) {
            savePoints(Map.of());
        }
        points = readPoints(file);
        highWatermarks = readHighWatermarks();
        cleaned = readCleanerOffsets();
        pointsAtStart = points;
        highWatermarksAtStart = highWatermarks;
    }

    /** The checkpointed partition to which a directory of this name belongs. */
    synchronized Optional<PartitionName> partitionIn(Path directory) {
        return Stream.concat(highWatermarks.keySet().stream(), points.keySet().stream())
                .filter(name -> DirectoryNames.matches(directory, name))
                .findFirst();
    }

    /** What the life before promised to have: everything below this. */
    synchronized long promisedOffset(PartitionName name) {
        RecoveryPoint point = pointsAtStart.get(name);
        return Math.max(
                highWatermarksAtStart.getOrDefault(name, 0L),
                point == null ? 0 : point.durable().offset());
    }

    /** The log start offset that the previous incarnation has recorded, or 0. */
    synchronized long formerStartOffset(PartitionName name) {
        RecoveryPoint point = pointsAtStart.get(name);
        return point == null ? 0 : point.logStartOffset();
    }

    private Map<PartitionName, RecoveryPoint> readPoints(Path file) throws IOException {
        try {
            return RecoveryPointsFile.decode(
                    CheckedFile.read(store, file, FileKind.RECOVERY_POINTS));
        } catch (NoSuchFileException
                | DamagedFileException
                | UnreadableFileException
                | IllegalArgumentException e) {
            LOGGER.error(
                    "cannot read the recovery points, so every log is scanned in full: {}",
                    e.getMessage());
            pointsLost = true;
            return Map.of();
        }
    }

    private void savePoints(Map<PartitionName, RecoveryPoint> next) throws IOException {
        CheckedFile.replace(
                store,
                root.resolve(RECOVERY_POINTS),
                FileKind.RECOVERY_POINTS,
                RecoveryPointsFile.encode(next));
    }

    private Map<PartitionName, Long> readHighWatermarks() throws IOException {
        try {
            Path file = root.resolve(HIGH_WATERMARKS);
            return HighWatermarksFile.decode(
                    CheckedFile.read(store, file, FileKind.HIGH_WATERMARKS));
        } catch (NoSuchFileException e) {
            return Map.of();
        } catch (DamagedFileException | UnreadableFileException | IllegalArgumentException e) {
            LOGGER.error("ignoring the high watermark checkpoint: {}", e.getMessage());
            return Map.of();
        }
    }

    /** Lost, it costs no more than to compact again what is compact already. */
    private Map<PartitionName, CleanerOffset> readCleanerOffsets() throws IOException {
        try {
            Path file = root.resolve(CLEANER_OFFSETS);
            return CleanerOffsetsFile.decode(
                    CheckedFile.read(store, file, FileKind.CLEANER_OFFSETS));
        } catch (NoSuchFileException e) {
            return Map.of();
        } catch (DamagedFileException | UnreadableFileException | IllegalArgumentException e) {
            LOGGER.error("ignoring the cleaner offset checkpoint: {}", e.getMessage());
            return Map.of();
        }
    }

    /** How far a log was compacted. */
    synchronized CleanerOffset cleanedTo(PartitionName name) {
        return cleaned.getOrDefault(name, CleanerOffset.NOTHING);
    }

    /** The point of a log: its beginning when it was never checkpointed, null when it is lost. */
    synchronized @Nullable RecoveryPoint recoveryPoint(PartitionName name) {
        RecoveryPoint known = points.get(name);
        return known != null || pointsLost
                ? known
                : new RecoveryPoint(name.topicId(), new LogPosition(0, 0, 0), 0);
    }

    synchronized long highWatermark(PartitionLog log) {
        Long stored = highWatermarks.get(name(log));
        long atLeastStart = Math.max(stored == null ? 0 : stored, log.logStartOffset());
        return Math.min(atLeastStart, log.logEndOffset());
    }

    void add(PartitionLog log) {
        logs.put(name(log), log);
        unopened.remove(name(log));
    }

    /** A log could not be opened, and may be tried again. */
    void notOpened(PartitionName name) {
        unopened.add(name);
    }

    void remove(PartitionLog log) {
        logs.remove(name(log), log);
        forget(name(log));
    }

    /** A log is closed, but keeps its entries until it is {@link #gone}. */
    void closed(PartitionLog log) {
        unopened.add(name(log));
        logs.remove(name(log), log);
    }

    /** The directory of a log that is not open was deleted or kept. */
    void gone(PartitionName name) {
        unopened.remove(name);
        forget(name);
    }

    synchronized long savedHighWatermark(PartitionName name) {
        return highWatermarks.getOrDefault(name, 0L);
    }

    /** Durably replaces the entries of kept logs that are about to be opened under these names. */
    synchronized void adopt(
            Map<PartitionName, RecoveryPoint> newPoints, Map<PartitionName, Long> newWatermarks)
            throws IOException {
        unopened.addAll(newPoints.keySet());
        if (newPoints.keySet().stream().anyMatch(cleaned::containsKey)) {
            removed.addAll(newPoints.keySet());
            writeCleanerOffsets(Map.of());
        }
        removed.removeAll(newPoints.keySet());
        if (!points.entrySet().containsAll(newPoints.entrySet())) {
            Map<PartitionName, RecoveryPoint> next = new LinkedHashMap<>(points);
            next.putAll(newPoints);
            savePoints(next);
            points = next;
        }
        changeHighWatermarks(newWatermarks);
    }

    private synchronized void forget(PartitionName name) {
        removed.add(name);
    }

    /**
     * Durably drops the recovery point and the cleaner offset that an earlier replica of a
     * partition has left, before a new log is created. With that point, a start would neither
     * replay nor check the new log's first records. The high watermark stays, because its records
     * are committed in any replica.
     */
    synchronized void discard(PartitionName name) throws IOException {
        if (points.containsKey(name) || cleaned.containsKey(name)) {
            removed.add(name);
            writeRecoveryPoints();
        }
        removed.remove(name);
    }

    int logCount() {
        return logs.size();
    }

    List<PartitionLog> logs() {
        return List.copyOf(logs.values());
    }

    /**
     * Writes how far open logs were compacted, unless that is on disk. Those of partitions that are
     * not open stay as they were read.
     */
    synchronized void writeCleanerOffsets() throws IOException {
        writeCleanerOffsets(logs);
    }

    private void writeCleanerOffsets(Map<PartitionName, PartitionLog> visited) throws IOException {
        Map<PartitionName, CleanerOffset> next = new LinkedHashMap<>(cleaned);
        next.keySet().removeAll(removed);
        visited.forEach((name, log) -> {
            if (log.cleaned().equals(CleanerOffset.NOTHING)) {
                next.remove(name);
            } else {
                next.put(name, log.cleaned());
            }
        });
        if (!next.equals(cleaned)) {
            CheckedFile.replace(
                    store,
                    root.resolve(CLEANER_OFFSETS),
                    FileKind.CLEANER_OFFSETS,
                    CleanerOffsetsFile.encode(next));
            cleaned = next;
        }
    }

    /**
     * Writes the present points, unless they are those on disk, and how far logs were compacted, so
     * that no log that is cut counts as compacted further than it goes.
     */
    synchronized void writeRecoveryPoints() throws IOException {
        writeRecoveryPoints(logs);
    }

    private void writeRecoveryPoints(Map<PartitionName, PartitionLog> visited) throws IOException {
        writeCleanerOffsets(visited);
        Map<PartitionName, RecoveryPoint> moved = new LinkedHashMap<>();
        visited.forEach((name, log) -> {
            RecoveryPoint saved = removed.contains(name) ? null : points.get(name);
            RecoveryPoint point = log.lifecycle().recoveryPoint().orElse(saved);
            if (saved != null && saved.equals(point)) {
                log.lifecycle().checkpointed(saved);
            } else if (point != null) {
                moved.put(name, point);
            }
        });
        if (!moved.isEmpty() || removed.stream().anyMatch(points::containsKey)) {
            Map<PartitionName, RecoveryPoint> next = new LinkedHashMap<>(points);
            next.keySet().removeAll(removed);
            next.putAll(moved);
            savePoints(next);
            points = next;
        }
        removed.clear();
        moved.forEach((name, point) -> {
            PartitionLog log = visited.get(name);
            if (log != null) {
                log.lifecycle().checkpointed(point);
            }
        });
    }

    /** Writes the points and high watermarks of these logs, as far as they are still open. */
    synchronized void writeOnly(Map<PartitionLog, Long> present) throws IOException {
        Map<PartitionName, PartitionLog> visited = new LinkedHashMap<>();
        Map<PartitionName, Long> moved = new LinkedHashMap<>();
        present.forEach((log, highWatermark) -> {
            PartitionName name = name(log);
            if (log.equals(logs.get(name))) {
                visited.put(name, log);
                moved.put(name, savable(highWatermark, log));
            }
        });
        writeRecoveryPoints(visited);
        moved.entrySet()
                .removeIf(each -> isUnused(each) && !highWatermarks.containsKey(each.getKey()));
        changeHighWatermarks(moved);
    }

    /**
     * Writes the present points when those of the life before were lost. To be called before the
     * logs take records: without a point the next start could not tell a segment that was being
     * written from one that was damaged.
     */
    synchronized void replaceLostPoints() {
        if (!pointsLost) {
            return;
        }
        try {
            writeRecoveryPoints();
        } catch (IOException e) {
            LOGGER.warn("cannot save the recovery points yet: {}", e.getMessage());
        }
    }

    /**
     * Writes these high watermarks of open logs, unless they are those on disk. A log that is not
     * open yet, or that nobody has taken into use yet, keeps the one that was read.
     */
    synchronized void writeHighWatermarks(Map<TopicPartition, Long> present) throws IOException {
        Map<PartitionName, Long> next = new LinkedHashMap<>(highWatermarks);
        next.keySet().removeIf(name -> !unopened.contains(name) && !logs.containsKey(name));
        logs.forEach((name, log) -> {
            Long highWatermark = present.get(name.topicPartition());
            if (highWatermark != null) {
                // The log may have been truncated since the caller read the high watermark.
                next.put(name, savable(highWatermark, log));
            }
        });
        next.entrySet().removeIf(this::isUnused);
        if (!next.equals(highWatermarks)) {
            saveHighWatermarks(next);
        }
    }

    /**
     * A log without files and without committed records needs no entry. With one, each unused
     * partition would add to the cost of every checkpoint.
     */
    private boolean isUnused(Map.Entry<PartitionName, Long> highWatermark) {
        return highWatermark.getValue() == 0 && !points.containsKey(highWatermark.getKey());
    }

    /**
     * To be called before a log is truncated. With the old high watermark, the next start would
     * report the truncated records as lost, and count the records that replace them as committed.
     */
    synchronized void lowerHighWatermark(PartitionName name, long offset) throws IOException {
        if (highWatermarks.getOrDefault(name, 0L) > offset) {
            changeHighWatermarks(Map.of(name, offset));
        }
    }

    /**
     * A follower that catches up has a high watermark above its flushed offset. If that were saved
     * while the records are only in memory, a start after a kill would report them as lost.
     */
    private static long savable(long highWatermark, PartitionLog log) {
        return Math.min(
                highWatermark, log.hasBufferedAppends() ? log.flushedOffset() : log.logEndOffset());
    }

    private void changeHighWatermarks(Map<PartitionName, Long> changed) throws IOException {
        if (!highWatermarks.entrySet().containsAll(changed.entrySet())) {
            Map<PartitionName, Long> next = new LinkedHashMap<>(highWatermarks);
            next.putAll(changed);
            saveHighWatermarks(next);
        }
    }

    private void saveHighWatermarks(Map<PartitionName, Long> next) throws IOException {
        ByteBuffer body = HighWatermarksFile.encode(next);
        CheckedFile.replace(store, root.resolve(HIGH_WATERMARKS), FileKind.HIGH_WATERMARKS, body);
        highWatermarks = next;
    }

    private static PartitionName name(PartitionLog log) {
        return new PartitionName(log.topicPartition(), log.topicId());
    }
}
