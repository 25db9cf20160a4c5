package io.mlog.storage.journal;

import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The file {@code journal/state}, which says which entries a start must replay. No record in the
 * journal can be used without it, so it has a copy. Its body is big-endian:
 *
 * <pre>
 * position size field
 *        0    8 journal ID
 *        8    8 head
 *       16    4 number of partitions with discarded entries
 *       20    - for each: its name (see PartitionName), and 8 bytes of address
 * </pre>
 *
 * @param head the address from which rounds are replayed
 * @param discarded for each partition, the address of the last round whose entry for it must not be
 *     replayed; never changed after construction
 */
public record JournalState(long journalId, long head, Map<PartitionName, Long> discarded) {
    static final String FILE = "state";
    static final String COPY = "state.copy";

    private static final int FIXED_BYTES = 20;

    /** Whether the partition's entry in the round at this address must not be replayed. */
    boolean discards(PartitionName name, long roundAddress) {
        Long last = discarded.isEmpty() ? null : discarded.get(name);
        return last != null && roundAddress <= last;
    }

    JournalState discarding(PartitionName name, long lastAddress) {
        Map<PartitionName, Long> more = new LinkedHashMap<>(discarded);
        more.put(name, lastAddress);
        return new JournalState(journalId, head, more);
    }

    JournalState withHead(long address) {
        Map<PartitionName, Long> rest = new LinkedHashMap<>(discarded);
        rest.values().removeIf(last -> last < address);
        return new JournalState(journalId, address, rest);
    }

    /** Replaces the file and its copy durably. After a crash in between, either one is valid. */
    void save(FileStore store, Path directory) throws IOException {
        saveCopy(store, directory);
        CheckedFile.replace(store, directory.resolve(FILE), FileKind.JOURNAL_STATE, encode());
    }

    /** The caller fsyncs the directory. */
    void saveCopy(FileStore store, Path directory) throws IOException {
        CheckedFile.replaceBeforeDirectorySync(
                store, directory.resolve(COPY), FileKind.JOURNAL_STATE, encode());
    }

    private ByteBuffer encode() {
        int size = FIXED_BYTES;
        for (PartitionName name : discarded.keySet()) {
            size += name.sizeBytes() + Long.BYTES;
        }
        ByteBuffer body = ByteBuffer.allocate(size).putLong(journalId).putLong(head);
        body.putInt(discarded.size());
        discarded.forEach((name, address) -> {
            name.put(body);
            body.putLong(address);
        });
        return body.flip();
    }

    /**
     * Reads a state file.
     *
     * @throws java.nio.file.NoSuchFileException if it is missing
     * @throws io.mlog.storage.file.DamagedFileException if it is corrupt
     */
    public static JournalState read(FileStore store, Path file) throws IOException {
        ByteBuffer body = CheckedFile.read(store, file, FileKind.JOURNAL_STATE);
        try {
            long journalId = body.getLong();
            long head = body.getLong();
            if (head < 0 || Address.position(head) < 0 || head % RoundHeader.BLOCK_BYTES != 0) {
                throw CheckedFile.damaged(
                        file,
                        CheckedFile.HEADER_BYTES + Long.BYTES,
                        "the address of a round",
                        head);
            }
            Map<PartitionName, Long> discarded = new LinkedHashMap<>();
            for (int left = body.getInt(); left > 0; left--) {
                discarded.put(PartitionName.take(body), body.getLong());
            }
            return new JournalState(journalId, head, discarded);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw CheckedFile.damaged(file, CheckedFile.HEADER_BYTES, "a journal state", e);
        }
    }
}
