package io.mlog.storage;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.UnreadableFileException;
import io.mlog.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code former-ends}, which has the former end offsets of logs that have lost their last
 * records. The checkpoints follow the shorter log, so only this file has such an offset until the
 * log has reached it again. The body is that of {@link HighWatermarksFile}, and the file exists
 * only while it has an entry.
 *
 * <p>Any thread that may block. The monitor guards the state.
 */
public final class FormerEnds {
    static final String FILE = "former-ends";

    private static final Logger LOG = LoggerFactory.getLogger(FormerEnds.class);

    private final FileStore store;
    private final Path root;
    private final Map<PartitionName, Long> ends = new LinkedHashMap<>();
    private final Map<PartitionName, PartitionLog> logs = new HashMap<>();
    private boolean changed;

    FormerEnds(FileStore store, Path root) throws IOException {
        this.store = store;
        this.root = root;
        Path file = root.resolve(FILE);
        CheckedFile.completeReplace(store, file, FileKind.FORMER_ENDS);
        try {
            ends.putAll(
                    HighWatermarksFile.decode(CheckedFile.read(store, file, FileKind.FORMER_ENDS)));
        } catch (NoSuchFileException _) {
            // No log is shorter than it was.
        } catch (DamagedFileException | UnreadableFileException | IllegalArgumentException e) {
            LOG.error("ignoring the former end offsets: {}", e.getMessage());
            changed = true;
        }
    }

    /** The former end offset of the partition, or 0 if it has no entry. */
    public synchronized long of(PartitionName name) {
        return ends.getOrDefault(name, 0L);
    }

    /** Replaces all entries at startup. If the write fails, the next checkpoint repeats it. */
    public synchronized void replace(Map<PartitionName, Long> next) {
        changed |= !ends.equals(next);
        ends.clear();
        ends.putAll(next);
        saveChanges();
    }

    /** Gives a log its {@link PartitionLog#formerEndOffset}, if it has an entry. */
    public synchronized void applyTo(PartitionLog log) {
        PartitionName name = new PartitionName(log.topicPartition(), log.topicId());
        Long end = ends.get(name);
        if (end != null) {
            log.formerEndOffset(end);
            logs.put(name, log);
        }
    }

    /** Removes the entries that their logs no longer need, and writes the file if it differs. */
    synchronized void saveChanges() {
        logs.entrySet()
                .removeIf(each -> {
                    PartitionLog log = each.getValue();
                    if (log.flushedOffset() < log.formerEndOffset()) {
                        return false;
                    }
                    log.formerEndOffset(0);
                    ends.remove(each.getKey());
                    changed = true;
                    return true;
                });
        if (!changed) {
            return;
        }
        Path file = root.resolve(FILE);
        try {
            if (ends.isEmpty()) {
                store.delete(file);
                store.syncDirectory(root);
            } else {
                CheckedFile.replace(
                        store, file, FileKind.FORMER_ENDS, HighWatermarksFile.encode(ends));
            }
            changed = false;
        } catch (IOException e) {
            LOG.debug("cannot write {} yet: {}", file, e.toString());
        }
    }
}
