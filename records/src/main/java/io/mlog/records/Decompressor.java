package io.mlog.records;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import net.jpountz.lz4.LZ4FrameInputStream;
import org.xerial.snappy.Snappy;

/**
 * Opens the compressed records of a batch as a stream. It does not limit the size of the output;
 * {@link StreamedRecords} does.
 */
final class Decompressor {
    private static final long MOST_HELD_BYTES = Runtime.getRuntime().maxMemory() / 3;
    private static final int GZIP_BUFFER_BYTES = 8 * 1024;

    private Decompressor() {}

    /** The records of the batch at index {@code at} as they are in it. */
    static ByteBuffer compressed(ByteBuffer buffer, int at) {
        int length = BatchHeader.sizeBytes(buffer, at) - BatchHeader.SIZE;
        return buffer.slice(at + BatchHeader.SIZE, length);
    }

    /**
     * The decompressed records of a batch that has a codec; close it, since zstd and gzip hold
     * memory outside the heap.
     *
     * @param at index of the batch's first byte
     * @param maxBytes most bytes to allocate at once because of a length in the stream
     * @throws MlogException CORRUPT_MESSAGE when the start of the stream is already invalid,
     *     UNSUPPORTED_COMPRESSION_TYPE when the codec's library cannot be loaded
     */
    static InputStream open(ByteBuffer buffer, int at, int maxBytes) {
        Codec codec = Codec.of(BatchHeader.codecId(buffer, at));
        ByteBuffer records = compressed(buffer, at);
        int length = records.remaining();
        byte[] bytes;
        int offset;
        if (records.hasArray()) {
            bytes = records.array();
            offset = records.arrayOffset();
        } else {
            bytes = new byte[length];
            offset = 0;
            records.get(bytes);
        }
        try {
            return NativeCodec.call(codec, () -> stream(codec, bytes, offset, length, maxBytes));
        } catch (IOException e) {
            throw new MlogException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the record batch with base offset "
                            + BatchHeader.baseOffset(buffer, at)
                            + " cannot be decompressed as "
                            + codec
                            + ": "
                            + e);
        }
    }

    private static InputStream stream(
            Codec codec, byte[] bytes, int offset, int length, int maxBytes) throws IOException {
        return switch (codec) {
            case GZIP -> new GZIPInputStream(input(bytes, offset, length), GZIP_BUFFER_BYTES);
            case SNAPPY -> {
                Snappy.maxCompressedLength(0); // loads the library here, where failures are caught
                yield new SnappyBlocks(bytes, offset, length, maxBytes);
            }
            case LZ4 -> new LZ4FrameInputStream(input(bytes, offset, length));
            case ZSTD ->
                    new ZstdInputStreamNoFinalizer(
                            input(bytes, offset, length), RecyclingBufferPool.INSTANCE);
            case NONE -> throw new IllegalStateException("nothing to decompress");
        };
    }

    private static InputStream input(byte[] bytes, int offset, int length) {
        return new ByteArrayInputStream(bytes, offset, length);
    }

    /**
     * Refuses to hold so many decompressed bytes at once when the heap could run out, which ends a
     * broker: while an array grows its predecessor is there too.
     *
     * @throws MlogException MESSAGE_TOO_LARGE
     */
    static void requireRoom(int bytes) {
        if (bytes > MOST_HELD_BYTES) {
            throw new MlogException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a record or block decompresses to %d bytes, and this process holds %d at once: raise its MLOG_HEAP, or read the record with a client that decompresses itself"
                            .formatted(bytes, MOST_HELD_BYTES));
        }
    }
}
