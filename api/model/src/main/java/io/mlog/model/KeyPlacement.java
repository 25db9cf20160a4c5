package io.mlog.model;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32;

/**
 * Computes the partition of keys that arrive in pieces, without copying them. Call {@link #begin},
 * pass all pieces of the key, and read {@link #partition}. One thread uses an instance.
 *
 * @hidden For mlog's own modules.
 */
public final class KeyPlacement implements Consumer<ByteBuffer> {
    private final boolean usesCrc;
    private final int partitions;
    private final CRC32 crc = new CRC32();
    private int hash;

    /** The bytes that do not fill a word of murmur2 yet, in little-endian order. */
    private int word;

    private int wordBits;

    /** Places keys in a topic with this partitioner and partition count. */
    public KeyPlacement(KeyPartitioner partitioner, int partitions) {
        this.usesCrc = partitioner == KeyPartitioner.CRC32;
        this.partitions = partitions;
    }

    /** Starts a key of this length. */
    public void begin(int keyBytes) {
        crc.reset();
        hash = KeyHash.initial(keyBytes);
        word = 0;
        wordBits = 0;
    }

    /** Consumes the next piece of the key. */
    @Override
    public void accept(ByteBuffer piece) {
        if (usesCrc) {
            crc.update(piece);
            return;
        }
        while (piece.hasRemaining()) {
            word |= (piece.get() & 0xFF) << wordBits;
            wordBits += Byte.SIZE;
            if (wordBits == Integer.SIZE) {
                hash = KeyHash.withWord(hash, word);
                word = 0;
                wordBits = 0;
            }
        }
    }

    /** The partition of the key. */
    public int partition() {
        long unsigned =
                usesCrc
                        ? crc.getValue()
                        : KeyHash.finished(hash, word, wordBits > 0) & Integer.MAX_VALUE;
        return (int) (unsigned % partitions);
    }
}
