package io.mlog.scale;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A parser that {@code make fuzz} feeds with mutations of valid inputs. A target's class is named
 * {@code NAMEFuzzTest}, and has a test that calls {@link #checkSeeds}. A target opens no socket and
 * no real file.
 */
public interface FuzzTarget {
    /** Valid inputs, made by mlog's own writers. */
    List<byte[]> seeds() throws Exception;

    /**
     * Parses an input of at least one byte, which it may change. Every exception is a finding.
     *
     * @return false if the parser rejected the input with its documented error
     */
    boolean accepts(byte[] input) throws Exception;

    /** Fails unless every seed is accepted, because mutations of a stale seed reach little code. */
    default void checkSeeds() throws Exception {
        List<byte[]> seeds = seeds();
        for (int i = 0; i < seeds.size(); i++) {
            if (!accepts(seeds.get(i))) {
                throw new AssertionError("seed " + i + " is rejected");
            }
        }
    }

    /** An input whose first byte says how the rest is used. */
    static byte[] input(int kind, byte[] rest) {
        return ByteBuffer.allocate(1 + rest.length).put((byte) kind).put(rest).array();
    }

    static byte[] rest(byte[] input) {
        return Arrays.copyOfRange(input, 1, input.length);
    }

    static int crc32c(byte[] bytes, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    /** Corrects the checksum of everything that has the length and magic byte of a record batch. */
    static void repairBatches(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        int headerBytes = 61;
        for (int at = 0; at + headerBytes <= bytes.length; ) {
            int size = 12 + buffer.getInt(at + 8);
            if (bytes[at + 16] == 2 && size >= headerBytes && size <= bytes.length - at) {
                buffer.putInt(at + 17, crc32c(bytes, at + 21, at + size));
                at += size;
            } else {
                at++;
            }
        }
    }
}
