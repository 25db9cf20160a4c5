package io.mlog.cluster.gossip.wire;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The first bytes that both ends of a connection send; the client begins, because the port also
 * serves Kafka clients. Afterwards only the client sends, in {@link Frames}; the server sends
 * nothing but the byte of a {@link Refusal} before it closes.
 *
 * <table>
 * <caption>A handshake</caption>
 * <tr><td>8 bytes</td><td>{@code mlogsip1}</td></tr>
 * <tr><td>1 byte</td><td>1 when a key is set, 0 when frames are not encrypted</td></tr>
 * <tr><td>16 bytes</td><td>random</td></tr>
 * </table>
 */
record Handshake(boolean sealed, byte[] random) {
    private static final byte[] MAGIC = "mlogsip1".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION_AT = 7;
    private static final int RANDOM_BYTES = 16;
    private static final SecureRandom SECURE_RANDOM = new SecureRandom();

    static Handshake of(boolean sealed) {
        byte[] random = new byte[RANDOM_BYTES];
        SECURE_RANDOM.nextBytes(random);
        return new Handshake(sealed, random);
    }

    void write(OutputStream out) throws IOException {
        out.write(bytes());
        out.flush();
    }

    /** Writes the part that every handshake begins with. */
    static void writeBeginning(OutputStream out) throws IOException {
        out.write(MAGIC);
        out.flush();
    }

    /** Writes what follows {@link #writeBeginning}. */
    void writeRest(OutputStream out) throws IOException {
        byte[] all = bytes();
        out.write(all, MAGIC.length, all.length - MAGIC.length);
        out.flush();
    }

    private byte[] bytes() {
        return ByteBuffer.allocate(MAGIC.length + 1 + RANDOM_BYTES)
                .put(MAGIC)
                .put((byte) (sealed ? 1 : 0))
                .put(random)
                .array();
    }

    /**
     * Reads the handshake of the other end.
     *
     * @throws RefusedException when that is another version or not gossip at all
     */
    static Handshake read(DataInputStream in) throws IOException {
        byte[] magic = new byte[MAGIC.length];
        in.readFully(magic);
        if (!Arrays.equals(magic, MAGIC)) {
            boolean other = Arrays.equals(magic, 0, VERSION_AT, MAGIC, 0, VERSION_AT);
            throw new RefusedException(
                    other ? Refusal.OTHER_VERSION : Refusal.NOT_GOSSIP,
                    "first bytes " + HexFormat.ofDelimiter(" ").formatHex(magic));
        }
        boolean sealed = in.readUnsignedByte() != 0;
        byte[] random = new byte[RANDOM_BYTES];
        in.readFully(random);
        return new Handshake(sealed, random);
    }
}
