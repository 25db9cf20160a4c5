package io.mlog.storage.inspect;

import io.mlog.storage.PartitionDirectories;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DeferredLogs;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.journal.JournalEntry;
import io.mlog.storage.journal.JournalReader;
import io.mlog.storage.recovery.RecoveryPoint;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the journal that a crash left. Corrupt rounds are findings. A torn last round is a note,
 * and so is each partition whose segments lack records that the journal has. One use, one thread.
 */
final class JournalCheck implements JournalReader.Listener {
    private final FileStore store;
    private final JournalDirectory journal;
    private final Map<PartitionName, RecoveryPoint> points;
    private final DeferredLogs deferred;
    private final CheckReport report;

    /** The directory of each partition whose entries are still compared with its segments. */
    private final Map<PartitionName, Optional<Path>> compared = new HashMap<>();

    JournalCheck(
            FileStore store,
            Path root,
            @Nullable Map<PartitionName, RecoveryPoint> points,
            DeferredLogs deferred,
            CheckReport report) {
        this.store = store;
        this.journal = new JournalDirectory(store, root);
        this.points = points == null ? Map.of() : points;
        this.deferred = deferred;
        this.report = report;
    }

    void run() {
        try {
            new JournalReader(journal, this).run();
        } catch (IOException e) {
            report.unreadable(journal.path(), e);
        }
    }

    @Override
    public void entry(JournalEntry entry) {
        RecoveryPoint point = points.get(entry.name());
        if (point != null && entry.endOffset() <= point.durable().offset()) {
            return;
        }
        Optional<Path> directory = compared.computeIfAbsent(entry.name(), this::directory);
        if (directory.isEmpty()) {
            return;
        }
        Path path = new SegmentFiles(directory.get(), entry.segmentBase()).log();
        ByteBuffer found = ByteBuffer.allocate(entry.batches().limit());
        try (StoreFile segment = store.open(path, FileStore.Open.READ)) {
            segment.read(found, entry.position());
        } catch (IOException deletedOrUnreadable) {
            if (!deferred.contains(entry.name())) {
                return; // The check of the partition reports a segment that should be readable.
            }
        }
        if (!found.flip().equals(entry.batches())) {
            compared.put(entry.name(), Optional.empty());
            report.note(
                    new Damage(
                            path.toString(),
                            entry.position(),
                            entry.baseOffset(),
                            "the batches that the next start copies from the journal",
                            found.limit() == 0 ? "the end of the file" : "other bytes"));
        }
    }

    private Optional<Path> directory(PartitionName name) {
        if (deferred.contains(name)) {
            return Optional.of(deferred.directory(name));
        }
        PartitionDirectories directories = new PartitionDirectories(store, journal.root());
        try {
            return Optional.of(directories.place(name))
                    .filter(path -> directories.belongsTo(path, name));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    @Override
    public void corrupt(Damage damage) {
        report.finding(damage);
    }

    @Override
    public void usesCopy(Damage damage) {
        report.finding(damage);
    }

    @Override
    public void torn(Damage damage) {
        report.note(damage);
    }
}
