package io.mlog.cluster.raft.rpc;

import io.mlog.cluster.net.AesGcmSealing;
import io.mlog.cluster.net.AesGcmSealing.Purpose;
import io.mlog.cluster.net.ClusterKey;
import io.mlog.cluster.net.FrameCipher;
import io.mlog.cluster.net.Sealing;
import io.mlog.cluster.net.TimedInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;

/**
 * How a Raft connection begins. A client in clear sends {@code mlograf1}, and frames after it. On a
 * sealed connection both ends prove that they have the key before the first frame, in pieces of
 * fixed sizes, so that a stranger makes a node hold nothing for it.
 *
 * <table>
 * <caption>The greeting of a sealed connection</caption>
 * <tr><td>client</td><td>{@code mlograf2}, 16 random bytes</td></tr>
 * <tr><td>server</td><td>16 random bytes; one that cannot seal closes</td></tr>
 * <tr><td>client</td><td>an empty message, sealed with its first key</td></tr>
 * <tr><td>server</td><td>the same with that key; one that does not have it closes</td></tr>
 * </table>
 */
final class RaftGreeting {
    static final String IN_CLEAR = "the peer sent plaintext, but this node has a --cluster-key";

    private static final byte[] CLEAR = "mlograf1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SEALED = "mlograf2".getBytes(StandardCharsets.US_ASCII);
    private static final int RANDOM_BYTES = 16;
    private static final byte[] EMPTY = {};
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The client does not have what this node asks for; the message is for the operator. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        RefusedException(String why) {
            super(why);
        }
    }

    private RaftGreeting() {}

    /** The client's side in clear. */
    static RaftFrames offerClear(Socket socket) throws IOException {
        socket.getOutputStream().write(CLEAR);
        return new RaftFrames(socket, FrameCipher.NONE, FrameCipher.NONE);
    }

    /**
     * The client's side of a sealed connection.
     *
     * @return empty when the server hung up, as one does that has no key or is of an earlier build
     */
    static Optional<RaftFrames> offerSealed(Socket socket, ClusterKey key, int withinMs)
            throws IOException {
        InputStream in = new TimedInput(socket, withinMs);
        OutputStream out = socket.getOutputStream();
        byte[] ours = random();
        out.write(ByteBuffer.allocate(SEALED.length + RANDOM_BYTES).put(SEALED).put(ours).array());
        byte[] theirs;
        try {
            theirs = take(in, RANDOM_BYTES);
        } catch (EOFException | SocketException e) {
            if (socket.isClosed()) {
                throw e;
            }
            return Optional.empty();
        }
        FrameCipher calls = AesGcmSealing.of(Purpose.RAFT_CALLS, key, ours, theirs);
        FrameCipher replies = AesGcmSealing.of(Purpose.RAFT_REPLIES, key, ours, theirs);
        out.write(calls.seal(EMPTY));
        if (!opens(replies, in.readNBytes(AesGcmSealing.TAG_BYTES))) {
            throw new IOException("the peer did not prove that it has this node's --cluster-key");
        }
        return Optional.of(new RaftFrames(socket, calls, replies));
    }

    /** The server's side; the time is for the whole greeting. */
    static RaftFrames accept(Socket socket, Sealing sealing, int withinMs) throws IOException {
        InputStream in = new TimedInput(socket, withinMs);
        byte[] first = take(in, CLEAR.length);
        if (Arrays.equals(first, SEALED)) {
            return acceptSealed(socket, in, sealing);
        }
        if (!Arrays.equals(first, CLEAR)) {
            throw new RefusedException(
                    "the peer does not use this version of the Raft protocol: unexpected first bytes");
        }
        if (!sealing.allowsClear()) {
            throw new RefusedException(IN_CLEAR);
        }
        return new RaftFrames(socket, FrameCipher.NONE, FrameCipher.NONE);
    }

    private static RaftFrames acceptSealed(Socket socket, InputStream in, Sealing sealing)
            throws IOException {
        byte[] theirs = take(in, RANDOM_BYTES);
        if (!sealing.hasKey()) {
            throw new RefusedException(
                    "the peer sent encrypted data, but this node has no --cluster-key");
        }
        byte[] ours = random();
        socket.getOutputStream().write(ours);
        byte[] proof = take(in, AesGcmSealing.TAG_BYTES);
        for (ClusterKey key : sealing.keys()) {
            FrameCipher calls = AesGcmSealing.of(Purpose.RAFT_CALLS, key, theirs, ours);
            if (opens(calls, proof)) {
                FrameCipher replies = AesGcmSealing.of(Purpose.RAFT_REPLIES, key, theirs, ours);
                socket.getOutputStream().write(replies.seal(EMPTY));
                return new RaftFrames(socket, replies, calls);
            }
        }
        throw new RefusedException("the data cannot be decrypted with this node's --cluster-key");
    }

    private static boolean opens(FrameCipher cipher, byte[] proof) {
        try {
            return cipher.open(proof).length == 0;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static byte[] take(InputStream in, int count) throws IOException {
        byte[] bytes = new byte[count];
        new DataInputStream(in).readFully(bytes);
        return bytes;
    }

    private static byte[] random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
