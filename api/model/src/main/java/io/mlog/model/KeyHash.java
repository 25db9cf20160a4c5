package io.mlog.model;

/**
 * Chooses the partition for a key exactly as Kafka's Java client does (murmur2 with the same seed),
 * so a key maps to the same partition in both protocols. Stateless and thread-safe.
 *
 * @hidden For mlog's own modules.
 */
public final class KeyHash {
    private static final int SEED = 0x9747b28c;
    private static final int MIX = 0x5bd1e995;
    private static final int SHIFT = 24;

    private KeyHash() {}

    /**
     * The partition of {@code key} among {@code partitions}.
     *
     * @param partitions how many there are, at least 1
     */
    public static int partition(byte[] key, int partitions) {
        if (partitions < 1) {
            throw new IllegalArgumentException(
                    "the partition count must be at least 1, not " + partitions);
        }
        return (murmur2(key) & Integer.MAX_VALUE) % partitions;
    }

    /** 32-bit murmur2 over little-endian words. */
    static int murmur2(byte[] bytes) {
        int length = bytes.length;
        int hash = initial(length);
        int at = 0;
        for (; length - at >= Integer.BYTES; at += Integer.BYTES) {
            int word =
                    (bytes[at] & 0xFF)
                            | (bytes[at + 1] & 0xFF) << 8
                            | (bytes[at + 2] & 0xFF) << 16
                            | (bytes[at + 3] & 0xFF) << 24;
            hash = withWord(hash, word);
        }
        int tail = 0;
        for (int i = at; i < length; i++) {
            tail |= (bytes[i] & 0xFF) << (8 * (i - at));
        }
        return finished(hash, tail, at < length);
    }

    static int initial(int length) {
        return SEED ^ length;
    }

    static int withWord(int hash, int word) {
        int mixed = word * MIX;
        return (hash * MIX) ^ ((mixed ^ (mixed >>> SHIFT)) * MIX);
    }

    /** The tail has the one to three bytes after the last word. */
    static int finished(int hash, int tail, boolean hasTail) {
        int mixed = hasTail ? (hash ^ tail) * MIX : hash;
        mixed = (mixed ^ (mixed >>> 13)) * MIX;
        return mixed ^ (mixed >>> 15);
    }
}
