package io.mlog.storage.runs;

import io.mlog.records.HandOffException;
import io.mlog.records.LoopBudget;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An open file {@code START-END.keyidx}: entries in the order of their sort keys and offsets. The
 * first 4 KiB hold the {@link RunHeader}. Each further block has this layout, and only the last one
 * may have unused entries. Any thread.
 *
 * <pre>
 * offset size field
 *      0 4080 255 entries, each a signed sort key and an offset of 8 bytes
 *   4080    8 end offset of the run
 *   4088    4 number of the block, from 0
 *   4092    4 CRC-32C of the bytes before
 * </pre>
 */
public final class Run implements Closeable {
    public static final String ENDING = ".keyidx";

    static final int BLOCK_BYTES = 4096;
    static final int ENTRY_BYTES = 16;
    static final int BLOCK_ENTRIES = 255;

    private static final int END_OFFSET_AT = BLOCK_ENTRIES * ENTRY_BYTES;
    private static final int NUMBER_AT = END_OFFSET_AT + Long.BYTES;
    private static final int CRC_AT = NUMBER_AT + Integer.BYTES;

    private final Path path;
    private final StoreFile file;
    private final RunHeader header;

    private Run(Path path, StoreFile file, RunHeader header) {
        this.path = path;
        this.file = file;
        this.header = header;
    }

    /** Opens a run. Blocks, and fails if the header or the size is corrupt. */
    public static Run open(FileStore store, Path path) throws IOException {
        StoreFile file = store.openCached(path, FileStore.Open.READ);
        try {
            ByteBuffer bytes = ByteBuffer.allocate(RunHeader.BYTES);
            file.read(bytes, 0);
            RunHeader header =
                    RunHeader.decode(bytes.flip())
                            .orElseThrow(() ->
                                    CheckedFile.damaged(
                                            path, 0, "a run header of version 1", "other bytes"));
            long size = sizeBytes(header.entries());
            if (file.size() != size) {
                throw CheckedFile.damaged(path, 0, size + " bytes", file.size() + " bytes");
            }
            return new Run(path, file, header);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    public static boolean isRun(Path file) {
        return file.toString().endsWith(ENDING);
    }

    static String fileName(RunRange range) {
        return SegmentFiles.digits(range.startOffset())
                + "-"
                + SegmentFiles.digits(range.endOffset())
                + ENDING;
    }

    /** Whether the name of a run's file leaves open that the run has one of these offsets. */
    static boolean mayOverlap(Path file, long from, long end) {
        String[] offsets = String.valueOf(file.getFileName()).split("[-.]", -1);
        // Offsets with the same number of digits compare as their text does.
        return offsets.length != 3
                || (offsets[0].compareTo(SegmentFiles.digits(end)) < 0
                        && offsets[1].compareTo(SegmentFiles.digits(from)) > 0);
    }

    /** The size of a run with that many entries. */
    static long sizeBytes(long entries) {
        return positionOf(Math.ceilDiv(entries, BLOCK_ENTRIES));
    }

    static long positionOf(long block) {
        return (block + 1) * BLOCK_BYTES;
    }

    public Path path() {
        return path;
    }

    public RunHeader header() {
        return header;
    }

    public long sizeBytes() {
        return sizeBytes(header.entries());
    }

    long blocks() {
        return Math.ceilDiv(header.entries(), BLOCK_ENTRIES);
    }

    /**
     * Reads whole blocks from {@code first} on, up to the target's limit, and verifies them.
     *
     * @param budget null if the read may block; otherwise the target must be a direct buffer
     */
    void read(long first, ByteBuffer target, @Nullable LoopBudget budget)
            throws UnreadableRunException {
        int bytes = target.remaining();
        try {
            if (budget != null) {
                budget.spend(bytes);
                if (!file.readCached(target, positionOf(first))) {
                    throw new HandOffException("the run is not in the page cache");
                }
            } else if (file.read(target, positionOf(first)) < bytes) {
                throw CheckedFile.damaged(
                        path, positionOf(first), bytes + " bytes", "the end of the file");
            }
            for (int at = 0; at < bytes; at += BLOCK_BYTES) {
                verify(target, at, first + at / BLOCK_BYTES);
            }
        } catch (IOException e) {
            if (budget != null) {
                throw new HandOffException("the run cannot be read");
            }
            throw new UnreadableRunException(this, e);
        }
    }

    private void verify(ByteBuffer blocks, int at, long number) throws IOException {
        int crc = crc(blocks, at);
        if (blocks.getInt(at + CRC_AT) != crc) {
            throw CheckedFile.damaged(
                    path,
                    positionOf(number),
                    "CRC-32C %08x".formatted(blocks.getInt(at + CRC_AT)),
                    "%08x".formatted(crc));
        }
        if (blocks.getInt(at + NUMBER_AT) != (int) number
                || blocks.getLong(at + END_OFFSET_AT) != header.range().endOffset()) {
            throw CheckedFile.damaged(
                    path, positionOf(number), "block " + number + " of this run", "another block");
        }
    }

    /** Writes the fields after the entries of the block at index {@code at}. */
    static void finishBlock(ByteBuffer blocks, int at, long number, long endOffset) {
        blocks.putLong(at + END_OFFSET_AT, endOffset).putInt(at + NUMBER_AT, (int) number);
        blocks.putInt(at + CRC_AT, crc(blocks, at));
    }

    private static int crc(ByteBuffer blocks, int at) {
        CRC32C crc = new CRC32C();
        crc.update(blocks.slice(at, CRC_AT));
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
