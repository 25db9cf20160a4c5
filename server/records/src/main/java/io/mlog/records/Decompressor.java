package io.mlog.records;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.GZIPInputStream;
import net.jpountz.lz4.LZ4FrameInputStream;
import org.xerial.snappy.Snappy;

/**
 * Opens the compressed records of a batch as a stream. It does not limit the size of the output;
 * {@link RecordBytes} does.
 */
final class Decompressor {
    private static final int GZIP_BUFFER_BYTES = 8 * 1024;

    /** Both frame formats begin with a magic number, a descriptor and a byte with a size. */
    private static final int DESCRIPTOR_AT = 4;

    private static final int SIZE_AT = 5;
    private static final int ZSTD_SINGLE_SEGMENT = 0x20;

    /** Windows up to the size that the format recommends are not counted; they are off the heap. */
    static final long ZSTD_USUAL_WINDOW_BYTES = 8 << 20;

    /** The library rejects a frame with a larger window. */
    private static final long ZSTD_LARGEST_WINDOW_BYTES = 128 << 20;

    private Decompressor() {}

    /** The records of the batch at index {@code at} as they are in it. */
    static ByteBuffer compressed(ByteBuffer buffer, int at) {
        int length = BatchHeader.sizeBytes(buffer, at) - BatchHeader.SIZE;
        return buffer.slice(at + BatchHeader.SIZE, length);
    }

    /** The memory that the codec's library allocates for the batch's first frame. */
    static long libraryBytes(ByteBuffer buffer, int at) {
        Codec codec = Codec.of(BatchHeader.codecId(buffer, at));
        ByteBuffer frame = compressed(buffer, at).order(ByteOrder.LITTLE_ENDIAN);
        if (frame.remaining() < SIZE_AT + Integer.BYTES) {
            return 0;
        }
        return switch (codec) {
            // One compressed and one decompressed block of 64 KiB to 4 MiB.
            case LZ4 ->
                    Lz4Blocks.canRead(frame) ? 0 : 2L << (8 + 2 * ((frame.get(SIZE_AT) >> 4) & 7));
            case ZSTD -> {
                long window = Math.min(ZSTD_LARGEST_WINDOW_BYTES, zstdWindowBytes(frame));
                yield window > ZSTD_USUAL_WINDOW_BYTES ? window : 0;
            }
            case NONE, GZIP, SNAPPY -> 0;
        };
    }

    /** See RFC 8878, section 3.1.1.1. The window of a single segment is its content. */
    private static long zstdWindowBytes(ByteBuffer frame) {
        int descriptor = frame.get(DESCRIPTOR_AT) & 0xFF;
        if ((descriptor & ZSTD_SINGLE_SEGMENT) == 0) {
            return 1L << (10 + ((frame.get(SIZE_AT) & 0xFF) >> 3));
        }
        boolean sizeHasFourBytesOrMore = descriptor >> 6 >= 2;
        return sizeHasFourBytesOrMore ? Integer.toUnsignedLong(frame.getInt(SIZE_AT)) : 0;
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
    static InputStream open(ByteBuffer buffer, int at, int maxBytes, Room room) {
        Codec codec = Codec.of(BatchHeader.codecId(buffer, at));
        ByteBuffer records = compressed(buffer, at);
        try {
            return NativeCodec.call(codec, () -> stream(codec, records, maxBytes, room));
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

    private static InputStream stream(Codec codec, ByteBuffer records, int maxBytes, Room room)
            throws IOException {
        return switch (codec) {
            case GZIP -> new GZIPInputStream(new Input(records), GZIP_BUFFER_BYTES);
            case SNAPPY -> {
                Snappy.maxCompressedLength(0); // loads the library here, where failures are caught
                yield new SnappyBlocks(records, maxBytes, room);
            }
            case LZ4 ->
                    Lz4Blocks.canRead(records)
                            ? new Lz4Blocks(records)
                            : new LZ4FrameInputStream(new Input(records));
            case ZSTD ->
                    new ZstdInputStreamNoFinalizer(
                            new Input(records), RecyclingBufferPool.INSTANCE);
            case NONE -> throw new IllegalStateException("nothing to decompress");
        };
    }

    /** Reads a buffer in place, so that a batch outside the heap is not copied onto it. */
    private static final class Input extends InputStream {
        private final ByteBuffer bytes;

        Input(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        @Override
        public int read() {
            return bytes.hasRemaining() ? bytes.get() & 0xFF : -1;
        }

        @Override
        public int read(byte[] to, int offset, int length) {
            if (length > 0 && !bytes.hasRemaining()) {
                return -1;
            }
            int count = Math.min(length, bytes.remaining());
            bytes.get(to, offset, count);
            return count;
        }

        @Override
        public int available() {
            return bytes.remaining();
        }
    }
}
