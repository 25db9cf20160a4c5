package io.mlog.links.sync;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Stands for a record's key. A checksum of 32 bits would be equal for many keys of a partition. */
public final class KeyHash {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private KeyHash() {}

    public static long of(@Nullable ByteBuffer key) {
        long hash = GOLDEN_RATIO;
        for (int i = 0; key != null && i < key.remaining(); i++) {
            hash = (hash + key.get(key.position() + i)) * GOLDEN_RATIO;
            hash ^= hash >>> 29;
        }
        return hash;
    }
}
