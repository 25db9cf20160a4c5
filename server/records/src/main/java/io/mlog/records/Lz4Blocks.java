package io.mlog.records;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/**
 * Decompresses the LZ4 frame that Kafka's clients write, straight from the batch into the caller's
 * array. The library's stream, which reads all other frames, allocates two buffers for each batch
 * and copies every byte through them. Not thread-safe. Little-endian:
 *
 * <pre>
 * size frame
 *    7 the header for independent blocks of 64 KiB, without checksums and a content size
 *    - blocks: size (4; the high bit means uncompressed), then the bytes
 *    4 0
 * </pre>
 */
final class Lz4Blocks extends InputStream {
    /** The maximum size of a block, and so the minimum length of a read. */
    static final int BLOCK_BYTES = 64 << 10;

    private static final ByteBuffer HEADER =
            ByteBuffer.wrap(new byte[] {0x04, 0x22, 0x4D, 0x18, 0x60, 0x40, (byte) 0x82});

    private final LZ4SafeDecompressor decompressor =
            LZ4Factory.fastestInstance().safeDecompressor();
    private final ByteBuffer frame;
    private int at = HEADER.limit();

    /**
     * @param frame bytes for which {@link #canRead} is true
     */
    Lz4Blocks(ByteBuffer frame) {
        this.frame = frame.slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Whether the remaining bytes are exactly one such frame. Reads only the sizes of its blocks.
     */
    static boolean canRead(ByteBuffer bytes) {
        ByteBuffer frame = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
        int end = frame.limit() - Integer.BYTES;
        int at = HEADER.limit();
        if (end < at || !frame.slice(0, at).equals(HEADER)) {
            return false;
        }
        while (at < end) {
            int size = frame.getInt(at) & Integer.MAX_VALUE;
            if (size == 0 || size > BLOCK_BYTES) {
                return false;
            }
            at += Integer.BYTES + size;
        }
        return at == end && frame.getInt(end) == 0;
    }

    @Override
    public int read() {
        throw new UnsupportedOperationException("only whole blocks can be read");
    }

    /** Reads the next block that is not empty. */
    @Override
    public int read(byte[] to, int offset, int length) {
        if (length < BLOCK_BYTES) {
            throw new IllegalArgumentException("a block may not fit into " + length + " bytes");
        }
        for (int header = frame.getInt(at); header != 0; header = frame.getInt(at)) {
            int start = at + Integer.BYTES;
            int size = header & Integer.MAX_VALUE;
            at = start + size;
            if (header < 0) {
                frame.get(start, to, offset, size);
                return size;
            }
            int count =
                    decompressor.decompress(
                            frame, start, size, ByteBuffer.wrap(to), offset, BLOCK_BYTES);
            if (count > 0) {
                return count;
            }
        }
        return -1;
    }
}
