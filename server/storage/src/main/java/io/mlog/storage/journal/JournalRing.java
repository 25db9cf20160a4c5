package io.mlog.storage.journal;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that rounds are written to. They have consecutive numbers and the same size. Each is
 * filled with zeros once, so that the fsync of a round has no file system metadata to write. While
 * rounds are large, new files are sparse instead. A file that is no longer needed gets the next
 * free number and is used again.
 *
 * <p>One thread writes rounds, and one thread adds, reuses and deletes files. The monitor is never
 * held during I/O.
 */
final class JournalRing {
    private static final Logger LOG = LoggerFactory.getLogger(JournalRing.class);

    /** The result of {@link #nextAddress} when no file has room. */
    static final long FULL = -1;

    private static final int MIN_FILE_BYTES = 4 * RoundHeader.BLOCK_BYTES;
    private static final int MAX_ENTRY_BYTES = 256 << 10;
    private static final int MAX_ROUND_BYTES = 1 << 20;

    /** Rounds count as large if at most this many fill a file. */
    private static final int LARGE_ROUNDS_PER_FILE = 64;

    /** A ring is divided into at least this many files, so that it can be reused in parts. */
    private static final int PARTS = 8;

    /** The smallest ring. */
    static final int MIN_BYTES = PARTS * MIN_FILE_BYTES;

    private static final byte[] PADDING = new byte[RoundHeader.BLOCK_BYTES];

    private final JournalDirectory directory;
    private final long journalId;
    private final int fileBytes;
    private final int maxFiles;
    private final ByteBuffer buffer;
    private final ByteBuffer zeros;

    private int oldest; // guarded by this
    private int current; // guarded by this

    /** The files from {@link #oldest} up to this number, exclusive, exist. Guarded by this. */
    private int ready;

    private volatile long tail;

    /** A moving average of the size of rounds. */
    private volatile int roundBytes;

    private @Nullable StoreFile open;
    private int openNumber;

    /** Zeros in the file that is being added. Owned by the thread that maintains the files. */
    private int filledBytes;

    /** A ring without files. */
    JournalRing(JournalDirectory directory, long journalId, long maxBytes) {
        long blocks = maxBytes / PARTS / RoundHeader.BLOCK_BYTES;
        this.directory = directory;
        this.journalId = journalId;
        this.fileBytes =
                Math.clamp(
                        blocks * RoundHeader.BLOCK_BYTES,
                        MIN_FILE_BYTES,
                        JournalDirectory.MAX_FILE_BYTES);
        this.maxFiles = Math.clamp(maxBytes / fileBytes, PARTS, Integer.MAX_VALUE);
        this.buffer = directory.store().allocateBlocks(Math.min(fileBytes, MAX_ROUND_BYTES));
        this.zeros =
                directory
                        .store()
                        .allocateBlocks(Math.min(fileBytes, JournalDirectory.WINDOW_BYTES));
    }

    int fileBytes() {
        return fileBytes;
    }

    long maxBytes() {
        return (long) maxFiles * fileBytes;
    }

    /** Size of the largest round with a single entry. Every round has at least that much room. */
    int maxEntryBytes() {
        return Math.min(MAX_ENTRY_BYTES, fileBytes / 4);
    }

    /** The address at which the last round ends. Any thread. */
    long tail() {
        return tail;
    }

    /** Bytes between this address and the tail. Any thread. */
    long bytesAfter(long address) {
        long end = tail;
        return (long) (Address.file(end) - Address.file(address)) * fileBytes
                + Address.position(end)
                - Address.position(address);
    }

    /** Size of all files. Any thread. */
    synchronized long sizeBytes() {
        return (long) (ready - oldest) * fileBytes;
    }

    /** Number of files that are ready and not in use yet. Any thread. */
    synchronized int spares() {
        return ready - current - 1;
    }

    /** Bytes that rounds can still take without another file. Any thread. */
    synchronized long roomBytes() {
        return -bytesAfter(Address.of(ready, 0));
    }

    /** The address of the next round, or {@link #FULL}. Any thread. */
    synchronized long nextAddress() {
        long end = tail;
        if (fileBytes - Address.position(end) >= maxEntryBytes()) {
            return end;
        }
        return Address.file(end) + 1 < ready ? Address.of(Address.file(end) + 1, 0) : FULL;
    }

    // ---- the thread that writes rounds

    /** As {@link #nextAddress}, and opens the file. Also full while there is no file descriptor. */
    long prepareRound() throws IOException {
        long address;
        synchronized (this) {
            address = nextAddress();
            if (address == FULL) {
                return FULL;
            }
            current = Address.file(address);
        }
        if (open == null || openNumber != Address.file(address)) {
            close();
            openNumber = Address.file(address);
            try {
                open =
                        directory
                                .store()
                                .open(directory.file(openNumber), FileStore.Open.WRITE_BLOCKS);
            } catch (NoDescriptorException later) {
                return FULL;
            }
        }
        return address;
    }

    /** The buffer for the round at this address, positioned after the header. */
    ByteBuffer buffer(long address) {
        int room = Math.min(buffer.capacity(), fileBytes - Address.position(address));
        return buffer.clear().limit(room).position(RoundHeader.BYTES);
    }

    /** Writes the entries in the buffer as the round at this address. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes the average.
    void write(long address) throws IOException {
        RoundHeader header =
                new RoundHeader(journalId, address, tail, buffer.position() - RoundHeader.BYTES);
        header.write(buffer);
        buffer.put(PADDING, 0, header.sizeBytes() - buffer.position());
        tail = address + header.sizeBytes();
        roundBytes = (roundBytes * 7 + header.sizeBytes()) / 8;
        opened().write(buffer.flip(), Address.position(address));
    }

    void force() throws IOException {
        opened().force();
    }

    private StoreFile opened() throws IOException {
        if (open == null) {
            throw new IOException("the journal is closed");
        }
        return open;
    }

    /** Closes the open file. */
    void close() {
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.warn("cannot close {}: {}", directory.file(openNumber), e.getMessage());
        }
        open = null;
    }

    // ---- the thread that maintains the files

    /**
     * Writes the next piece of a new file of zeros.
     *
     * @return whether the file is complete, durable and ready for rounds
     */
    boolean grow() throws IOException {
        FileStore store = directory.store();
        Path path = directory.file(ready());
        try {
            if (filledBytes == 0) {
                store.delete(path);
                store.open(path, FileStore.Open.CREATE).close();
            }
            filledBytes = fill(path, filledBytes);
            if (filledBytes < fileBytes) {
                return false;
            }
            store.syncDirectory(directory.path());
        } catch (IOException e) {
            filledBytes = 0;
            store.delete(path);
            throw e;
        }
        filledBytes = 0;
        synchronized (this) {
            ready++;
        }
        return true;
    }

    /**
     * Writes one piece and returns its end. While rounds are large, the rest of the file stays
     * sparse. The zeros would double the load on the disk, and the metadata adds little to the
     * fsync of a large round.
     */
    private int fill(Path path, int position) throws IOException {
        boolean sparse =
                roundBytes
                        >= Math.max(fileBytes / LARGE_ROUNDS_PER_FILE, 2 * RoundHeader.BLOCK_BYTES);
        int from = sparse ? fileBytes - RoundHeader.BLOCK_BYTES : position;
        int to = Math.min(fileBytes, from + zeros.capacity());
        try (StoreFile file = directory.store().open(path, FileStore.Open.WRITE_BLOCKS)) {
            file.write(zeros.clear().limit(to - from), from);
            if (to == fileBytes) {
                file.force();
            }
        }
        return to;
    }

    /** Deletes an incomplete new file, whose number is about to be taken or to become wrong. */
    private void abandonNewFile() throws IOException {
        if (filledBytes > 0) {
            filledBytes = 0;
            directory.store().delete(directory.file(ready()));
            directory.store().syncDirectory(directory.path());
        }
    }

    /**
     * Turns the files before the one with the durable {@code head} into spares. After a failure the
     * ring must not be used any more.
     */
    void reuseBefore(long head) throws IOException {
        int from;
        synchronized (this) {
            from = oldest;
        }
        int count = Address.file(head) - from;
        if (count > 0) {
            abandonNewFile();
        }
        for (int i = 0; i < count; i++) {
            directory.store().rename(directory.file(from + i), directory.file(ready() + i));
        }
        if (count > 0) {
            directory.store().syncDirectory(directory.path());
            synchronized (this) {
                oldest += count;
                ready += count;
            }
        }
    }

    /** Deletes one spare file, if there is one. */
    void shrink() throws IOException {
        abandonNewFile();
        int number;
        synchronized (this) {
            if (spares() == 0) {
                return;
            }
            number = --ready;
        }
        directory.store().delete(directory.file(number));
    }

    private synchronized int ready() {
        return ready;
    }
}
