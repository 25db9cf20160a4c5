package io.mlog.services.text;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Finds bytes eight at a time, in little-endian words. A mask has the high bit of each byte that
 * was found. Stateless.
 */
public final class ByteSearch {
    public static final long HIGH_BITS = 0x8080808080808080L;

    private static final long ONES = 0x0101010101010101L;
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private ByteSearch() {}

    /** The index of the first {@code wanted} from {@code from} on, or else {@code to}. */
    public static int indexOf(byte[] bytes, int from, int to, char wanted) {
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long mask = equalTo(word(bytes, at), wanted);
            if (mask != 0) {
                return at + first(mask);
            }
        }
        while (at < to && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    /** How often an ASCII character occurs in the remaining bytes. */
    public static long count(ByteBuffer bytes, char wanted) {
        long count = 0;
        int at = bytes.position();
        for (; at <= bytes.limit() - Long.BYTES; at += Long.BYTES) {
            count += Long.bitCount(equalTo(bytes.getLong(at), wanted));
        }
        for (; at < bytes.limit(); at++) {
            count += bytes.get(at) == wanted ? 1 : 0;
        }
        return count;
    }

    public static long word(byte[] bytes, int at) {
        return (long) WORDS.get(bytes, at);
    }

    public static void putWord(byte[] bytes, int at, long word) {
        WORDS.set(bytes, at, word);
    }

    /** The mask of the bytes that are this ASCII character. */
    public static long equalTo(long word, char wanted) {
        return below(word ^ (wanted * ONES), 1);
    }

    /** The mask of the bytes from 0 to {@code limit - 1}. No sum carries into the next byte. */
    public static long below(long word, int limit) {
        return ~(((word & ~HIGH_BITS) + (0x80 - limit) * ONES) | word) & HIGH_BITS;
    }

    /** The index of a mask's first byte. */
    public static int first(long mask) {
        return Long.numberOfTrailingZeros(mask) >>> 3;
    }
}
