package io.mlog.storage;

import io.mlog.model.TopicPartition;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.journal.JournalDirectory;
import io.mlog.storage.journal.JournalEntry;
import io.mlog.storage.journal.JournalReader;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which partition in the journal owns a directory name, if the file that says so is corrupt
 * or missing: {@code deferred-logs} or {@code partition.metadata}. The journal also has the entries
 * of deleted topics, which must never be written into a later topic of the same name.
 *
 * <p>Guarded by its {@link JournalReplay}; blocks.
 */
final class JournalOwners {
    private final FileStore store;
    private final JournalDirectory files;
    private final KeptDirectories kept;

    /** The partition with the last entry for each name; null until it is needed. */
    private @Nullable Map<TopicPartition, PartitionName> newest;

    JournalOwners(JournalDirectory files, KeptDirectories kept) {
        this.store = files.store();
        this.files = files;
        this.kept = kept;
    }

    /**
     * Whether a partition for which no directory was found may have {@code directory}, which has no
     * name file or does not exist. A deleted partition can pass, and is then deleted again.
     *
     * @param first the partition's first entry
     * @param found the partitions that have a directory
     */
    boolean mayOwn(JournalEntry first, Path directory, Collection<PartitionName> found)
            throws IOException {
        PartitionName name = first.name();
        return !store.exists(directory.resolve(PartitionName.FILE))
                && !kept.has(KeptDirectories.idOf(name))
                && name.equals(newest().get(name.topicPartition()))
                && found.stream().noneMatch(other -> isSameReplica(other, name))
                && !hasOtherBytes(directory, first);
    }

    /** An undeletion can give a topic another name. */
    private static boolean isSameReplica(PartitionName one, PartitionName other) {
        return one.topicId().equals(other.topicId())
                && one.topicPartition().partition() == other.topicPartition().partition();
    }

    /** A later topic has no entries if all its appends were large. A torn write leaves zeros. */
    private boolean hasOtherBytes(Path directory, JournalEntry entry) throws IOException {
        Path segment = new SegmentFiles(directory, entry.segmentBase()).log();
        if (!store.exists(segment)) {
            return store.isDirectory(directory)
                    && !SegmentFiles.list(store, directory, "").isEmpty();
        }
        ByteBuffer bytes = ByteBuffer.allocate(entry.batches().limit());
        try (StoreFile file = store.open(segment, FileStore.Open.READ)) {
            file.read(bytes, entry.position());
        }
        for (int at = 0; at < bytes.position(); at++) {
            if (bytes.get(at) != 0 && bytes.get(at) != entry.batches().get(at)) {
                return true;
            }
        }
        return false;
    }

    private Map<TopicPartition, PartitionName> newest() throws IOException {
        if (newest == null) {
            Map<TopicPartition, PartitionName> names = new HashMap<>();
            JournalReader.Listener listener =
                    new JournalReader.Listener() {
                        @Override
                        public void entry(JournalEntry entry) {
                            names.put(entry.name().topicPartition(), entry.name());
                        }

                        @Override
                        public void corrupt(Damage corruption) {
                            // The replay reports it.
                        }
                    };
            var _ = new JournalReader(files, listener).run();
            newest = names;
        }
        return newest;
    }
}
