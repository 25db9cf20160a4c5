package io.mlog.cluster.raft.rpc;

import io.mlog.cluster.net.FrameCipher;
import io.mlog.cluster.net.Sealing;
import io.mlog.model.Plural;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The frames of one end of a Raft connection: after the {@link RaftGreeting} requests and replies
 * alternate. On a sealed connection everything behind the length is sealed. One thread at a time.
 *
 * <table>
 * <caption>A frame</caption>
 * <tr><td>4 bytes</td><td>length of the rest, 1 to {@link #MAX_BYTES}</td></tr>
 * <tr><td>1 byte</td><td>request: number of the {@link RaftCall}; reply: 0 done, 1 failed</td></tr>
 * <tr><td>rest</td><td>of Raft's own calls a protobuf message of Ratis, of ours see {@link
 * QuorumCodec}; of a failed call a sentence in UTF-8</td></tr>
 * </table>
 */
final class RaftFrames {
    /** Largest frame: four times the limit of a batch of entries or a chunk of a snapshot. */
    static final int MAX_BYTES = 4 << 20;

    static final int DONE = 0;
    static final int FAILED = 1;

    private static final int LONGEST_SENTENCE = 1000;

    private final DataInputStream in;
    private final DataOutputStream out;
    private final FrameCipher sealing;
    private final FrameCipher opening;

    RaftFrames(Socket socket, FrameCipher sealing, FrameCipher opening) throws IOException {
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        this.sealing = sealing;
        this.opening = opening;
    }

    /** Whether the connection may be used: one in clear outlives the time in which that was so. */
    boolean isAllowedBy(Sealing rule) {
        return !sealing.equals(FrameCipher.NONE) || rule.allowsClear();
    }

    void write(int kind, ByteString content) throws IOException {
        ByteBuffer message = ByteBuffer.allocate(1 + content.size()).put((byte) kind);
        content.copyTo(message);
        byte[] frame = sealing.seal(message.array());
        if (frame.length > MAX_BYTES) {
            throw new IOException(
                    "a frame of %d bytes exceeds the limit of %d"
                            .formatted(frame.length, MAX_BYTES));
        }
        out.writeInt(frame.length);
        out.write(frame);
        out.flush();
    }

    void writeFailure(String sentence) throws IOException {
        int length = Math.min(sentence.length(), LONGEST_SENTENCE);
        write(FAILED, ByteString.copyFromUtf8(sentence.substring(0, length)));
    }

    /** The next frame; its first byte is the kind. */
    byte[] read() throws IOException {
        int bytes = in.readInt();
        if (bytes < 1 || bytes > MAX_BYTES) {
            throw new IOException(
                    "frame size " + bytes + " is outside the range 1 to " + MAX_BYTES);
        }
        byte[] frame = in.readNBytes(bytes);
        if (frame.length < bytes) {
            throw new EOFException(
                    "the peer disconnected after %d of %s"
                            .formatted(frame.length, Plural.of(bytes, "byte")));
        }
        try {
            return opening.open(frame);
        } catch (GeneralSecurityException e) {
            throw new IOException("a frame was modified, replayed or dropped in transit", e);
        }
    }
}
