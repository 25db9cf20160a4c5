package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.xerial.snappy.Snappy;

/**
 * Decompresses Snappy as producers write it: blocks in the framing of snappy-java, or one bare
 * block (librdkafka).
 *
 * <p>The library's own stream allocates memory according to unchecked sizes in the data; this one
 * checks them first. Not thread-safe.
 *
 * <pre>
 * offset size framing of snappy-java
 *      0    8 0x82 'S' 'N' 'A' 'P' 'P' 'Y' 0
 *      8    4 version
 *     12    4 least compatible version
 *     16    - blocks: size in bytes (4, big-endian), then a Snappy block; a header may come again
 * </pre>
 */
public final class SnappyBlocks extends InputStream {
    private static final long MAGIC = 0x82534E4150505900L;
    private static final int MAGIC_HEAD = (int) (MAGIC >>> 32);
    private static final int HEADER_BYTES = 16;

    /** Snappy's densest element copies 64 bytes by 3. */
    private static final int MOST_GROWTH = 22;

    private static final byte[] NO_BLOCK = new byte[0];

    /** A block begins with its decompressed length, a varint. */
    private static final int MOST_LENGTH_BYTES = 5;

    private final ByteBuffer rest;
    private final boolean framed;
    private final int maxBytes;
    private final Room room;
    private byte[] block = NO_BLOCK;
    private int at;

    /**
     * @param compressed the bytes from 0 to the limit; its position moves
     * @param maxBytes most bytes a block may decompress to
     */
    public SnappyBlocks(ByteBuffer compressed, int maxBytes, Room room) {
        this.rest = compressed;
        this.framed = rest.remaining() >= HEADER_BYTES && rest.getLong(0) == MAGIC;
        this.maxBytes = maxBytes;
        this.room = room;
    }

    /** Releases the present block. */
    @Override
    public void close() {
        room.giveBack(block.length);
        block = NO_BLOCK;
        at = 0;
    }

    @Override
    public int read() throws IOException {
        return nextBlock() ? block[at++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, to.length);
        if (length == 0) {
            return 0;
        }
        if (!nextBlock()) {
            return -1;
        }
        int count = Math.min(length, block.length - at);
        System.arraycopy(block, at, to, offset, count);
        at += count;
        return count;
    }

    /** Whether there is a byte at {@link #at}, decompressing the next block when needed. */
    private boolean nextBlock() throws IOException {
        while (at == block.length) {
            if (!rest.hasRemaining()) {
                return false;
            }
            decompress(framed ? nextSize() : rest.remaining());
        }
        return true;
    }

    private int nextSize() throws IOException {
        while (rest.remaining() >= HEADER_BYTES && rest.getInt(rest.position()) == MAGIC_HEAD) {
            rest.position(rest.position() + HEADER_BYTES);
        }
        if (rest.remaining() < Integer.BYTES) {
            throw new IOException(
                    "the snappy framing is truncated after " + Plural.of(rest.position(), "byte"));
        }
        int size = rest.getInt();
        if (size <= 0 || size > rest.remaining()) {
            throw new IOException(
                    "a snappy block has length "
                            + size
                            + ", with only "
                            + Plural.of(rest.remaining(), "byte")
                            + " remaining");
        }
        return size;
    }

    private void decompress(int size) throws IOException {
        long length = declaredLength(size);
        if (length > maxBytes) {
            throw new MlogException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a snappy block of "
                            + size
                            + " bytes would decompress to "
                            + length
                            + " bytes, more than the limit of "
                            + maxBytes);
        }
        if (length > (long) size * MOST_GROWTH) {
            throw new IOException(
                    "a snappy block of "
                            + Plural.of(size, "byte")
                            + " cannot decompress to "
                            + Plural.of(length, "byte"));
        }
        close();
        room.take(length);
        block = new byte[(int) length];
        int written = uncompress(size);
        if (written != length) {
            throw new IOException(
                    "a snappy block decompressed to " + written + " bytes instead of " + length);
        }
        rest.position(rest.position() + size);
    }

    /** The library's method for this needs the whole block on the heap, before any check. */
    private long declaredLength(int size) throws IOException {
        long length = 0;
        for (int i = 0; i < Math.min(size, MOST_LENGTH_BYTES); i++) {
            byte next = rest.get(rest.position() + i);
            length |= (next & 0x7FL) << (7 * i);
            if (next >= 0) {
                return length;
            }
        }
        throw new IOException("a snappy block does not begin with a valid length");
    }

    private int uncompress(int size) throws IOException {
        if (rest.hasArray()) {
            int from = rest.arrayOffset() + rest.position();
            return Snappy.uncompress(rest.array(), from, size, block, 0);
        }
        room.take(size);
        byte[] copy = new byte[size];
        rest.get(rest.position(), copy);
        int written = Snappy.uncompress(copy, 0, size, block, 0);
        room.giveBack(size);
        return written;
    }
}
