package io.mlog.tiering.read;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.remote.Footer;
import io.mlog.tiering.objects.RemoteObjects;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One downloaded chunk on the local disk, with a sparse index of its batches. One thread writes it;
 * afterwards any thread may read it.
 */
final class ChunkFile implements RemoteObjects.ChunkSink {
    /** Every batch begins less than this after an index entry. */
    private static final int SPACING = 16 << 10;

    private final Footer.Chunk chunk;
    private final long[] offsets;
    private final int[] positions;
    private StoreFile file;
    private int entries;

    /** The start of a batch, or the end of the chunk. */
    record Boundary(long offset, int position) {}

    ChunkFile(Footer.Chunk chunk, StoreFile file) {
        this.chunk = chunk;
        this.file = file;
        this.offsets = new long[mostEntries(chunk)];
        this.positions = new int[offsets.length];
    }

    static long heapBytes(Footer.Chunk chunk) {
        return 1000 + (long) mostEntries(chunk) * (Long.BYTES + Integer.BYTES);
    }

    private static int mostEntries(Footer.Chunk chunk) {
        return chunk.bytes() / SPACING + 1;
    }

    StoreFile file() {
        return file;
    }

    /** Ends the writing. Reads use this handle of the same file. */
    void readFrom(StoreFile reopened) {
        file = reopened;
    }

    @Override
    public void accept(int position, ByteBuffer bytes) throws IOException {
        if (position == 0) {
            entries = 0;
        }
        file.write(bytes, position);
    }

    @Override
    public void batch(ByteBuffer head, int position) {
        if (entries == 0 || position - positions[entries - 1] >= SPACING) {
            offsets[entries] = BatchHeader.baseOffset(head, 0);
            positions[entries++] = position;
        }
    }

    /** The last boundary that exceeds neither limit, or else the first one. */
    Boundary last(long mostOffset, long mostPosition) throws IOException {
        if (chunk.end() <= mostOffset && chunk.bytes() <= mostPosition) {
            return new Boundary(chunk.end(), chunk.bytes());
        }
        int entry = entries - 1;
        while (entry > 0 && (offsets[entry] > mostOffset || positions[entry] > mostPosition)) {
            entry--;
        }
        Boundary found = new Boundary(offsets[entry], positions[entry]);
        if (found.offset == mostOffset) {
            return found;
        }
        ByteBuffer window = read(found.position, SPACING + BatchHeader.SIZE);
        for (int at = 0;
                at + BatchHeader.SIZE <= window.limit();
                at = found.position - positions[entry]) {
            Boundary next = after(found, window, at);
            if (next.offset > mostOffset || next.position > mostPosition) {
                break;
            }
            found = next;
        }
        return found;
    }

    /** The end of the batch that starts at {@code start}. */
    Boundary after(Boundary start) throws IOException {
        return after(start, read(start.position, BatchHeader.SIZE), 0);
    }

    private Boundary after(Boundary start, ByteBuffer header, int at) throws IOException {
        int size = header.limit() - at < BatchHeader.SIZE ? 0 : BatchHeader.sizeBytes(header, at);
        if (size < BatchHeader.SIZE
                || BatchHeader.baseOffset(header, at) != start.offset
                || size > chunk.bytes() - start.position) {
            throw new IOException("the cached copy of offset " + start.offset + " is corrupt");
        }
        return new Boundary(BatchHeader.lastOffset(header, at) + 1, start.position + size);
    }

    private ByteBuffer read(int position, int mostBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.min(mostBytes, chunk.bytes() - position));
        if (file.read(bytes, position) < bytes.capacity()) {
            throw new EOFException("the cached copy of offset " + chunk.base() + " is truncated");
        }
        return bytes.flip();
    }
}
