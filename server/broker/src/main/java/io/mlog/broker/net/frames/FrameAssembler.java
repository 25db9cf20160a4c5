package io.mlog.broker.net.frames;

import io.mlog.protocol.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits one connection's bytes into frames. Owner: the connection's event loop.
 *
 * <p>A frame that arrived complete in one read is not copied. A frame that spans several reads is
 * collected in its own buffer, and {@link #target} lets the socket read directly into that buffer.
 * The buffer grows to at most {@value #GROWTH} times the bytes received so far, unless it is the
 * frame's turn in the {@link FrameBudget}. A peer that only announces a long frame therefore uses
 * no memory.
 *
 * <p>A frame that exceeds the size limit either ends the stream, or its prefix is kept and the rest
 * is discarded as it arrives. In the second case the peer can get an error response, and the stream
 * continues.
 *
 * <p>The assembler holds no buffer while it waits for the next frame to begin.
 */
public final class FrameAssembler {
    /** Capacity of a partial frame's buffer, as a multiple of its received bytes. */
    static final int GROWTH = 4;

    /** The prefix that is kept of an oversized frame: its header, and the names that follow it. */
    public static final int BEGINNING_BYTES = 64 << 10;

    private final ByteBufAllocator allocator;
    private final FrameBudget.Claim budget;
    private int maxFrameBytes;
    private final boolean keepsOversizedPrefix;

    /** Bytes received and not yet processed. */
    private @Nullable ByteBuf received;

    /** The frame being collected, or a complete frame that the caller is still using. */
    private @Nullable ByteBuf partial;

    private int partialLength;

    /** The full length of an oversized frame whose prefix is in {@link #partial}; otherwise 0. */
    private int oversizedLength;

    /** The bytes of the oversized frame that remain to be discarded. */
    private int bytesToDiscard;

    private boolean waitsForMemory;

    /**
     * The value so far of a length field that arrives in pieces. {@link #lengthBytes} counts the
     * bytes received.
     */
    private int lengthSoFar;

    private int lengthBytes;

    /**
     * @param keepsOversizedPrefix whether {@link #next} returns the prefix of an oversized frame
     *     instead of throwing
     * @param onMemoryAvailable called on any thread when it is this assembler's turn to get memory
     */
    public FrameAssembler(
            ByteBufAllocator allocator,
            FrameBudget budget,
            int maxFrameBytes,
            boolean keepsOversizedPrefix,
            Runnable onMemoryAvailable) {
        this.allocator = allocator;
        this.budget = budget.new Claim(onMemoryAvailable);
        this.maxFrameBytes = maxFrameBytes;
        this.keepsOversizedPrefix = keepsOversizedPrefix;
    }

    /**
     * The buffer into which the next bytes may be read directly, or null if the caller must use
     * another buffer.
     */
    @Nullable ByteBuf target() {
        return received == null
                        && partial != null
                        && partial.writerIndex() < partialLength
                        && partial.isWritable()
                ? partial
                : null;
    }

    /**
     * Takes ownership of received bytes. The buffer may be the {@link #target}, with bytes
     * appended.
     */
    @SuppressWarnings("ReferenceEquality") // Compares the buffers themselves, not their bytes.
    public void feed(ByteBuf bytes) {
        if (bytes == partial || !bytes.isReadable()) {
            bytes.release();
        } else if (received == null) {
            received = bytes;
        } else {
            received = joined(received, bytes);
        }
    }

    /**
     * Returns the payload of the next complete frame, or null if more bytes are needed. The caller
     * may modify the payload, and may use it until the next call of any method of this class.
     *
     * @throws BadFrameException when the stream cannot be read any further
     */
    public @Nullable ByteBuffer next() throws BadFrameException {
        if (partial != null) {
            return nextOfPartial(partial);
        }
        int length = readLength();
        if (length < 0) {
            return null;
        }
        if (length > maxFrameBytes) {
            oversizedLength = length;
            int kept = Math.min(maxFrameBytes, BEGINNING_BYTES);
            bytesToDiscard = length - kept;
            beginPartial(kept);
            return next();
        }
        ByteBuf in = received;
        if (in != null && in.readableBytes() >= length) {
            int at = in.readerIndex();
            in.skipBytes(length);
            return in.nioBuffer(at, length);
        }
        beginPartial(length);
        return null;
    }

    /**
     * The full length of the oversized frame whose prefix {@link #next} has just returned, or 0 if
     * it returned a whole frame.
     */
    public int oversizedLength() {
        return oversizedLength;
    }

    /**
     * Whether {@link #next} returned null for lack of memory. The caller then stops reading, and
     * calls {@link #next} again later.
     */
    public boolean waitsForMemory() {
        return waitsForMemory;
    }

    /** Whether bytes that are read now may have to wait in their read buffer. */
    boolean mayHaveToWait() {
        return budget.mayHaveToWait();
    }

    /** Makes the next call of {@link #next} return the same whole frame again. */
    public void putBack(int length) {
        if (partial != null) {
            partial.readerIndex(0);
        } else if (received != null) {
            received.readerIndex(received.readerIndex() - length);
            lengthSoFar = length;
            lengthBytes = Frame.LENGTH_BYTES;
        }
    }

    /** Whether a frame has begun that is not complete yet. */
    public boolean isInsideFrame() {
        return lengthBytes > 0 || isUnfinished();
    }

    /** How many bytes of an unfinished frame have arrived. */
    public int unfinishedBytes() {
        return isUnfinished() && partial != null ? partial.writerIndex() : 0;
    }

    private boolean isUnfinished() {
        return partial != null && (partial.writerIndex() < partialLength || bytesToDiscard > 0);
    }

    /** Releases all buffers. Idempotent. */
    public void close() {
        if (received != null) {
            received.release();
            received = null;
        }
        releasePartial();
    }

    private @Nullable ByteBuffer nextOfPartial(ByteBuf frame) throws BadFrameException {
        if (frame.writerIndex() == partialLength && frame.readerIndex() == partialLength) {
            releasePartial();
            return next();
        }
        fillPartial(frame);
        if (frame.writerIndex() == partialLength) {
            discardExcess();
        }
        if (isUnfinished()) {
            return null;
        }
        frame.readerIndex(partialLength);
        return frame.nioBuffer(0, partialLength);
    }

    private void beginPartial(int length) {
        int arrivedBytes = received == null ? 0 : received.readableBytes();
        int capacity = budget.grow(capacityFor(arrivedBytes, length), length);
        partialLength = length;
        ByteBuf frame = allocator.directBuffer(capacity, length);
        partial = frame;
        fillPartial(frame);
    }

    private void fillPartial(ByteBuf frame) {
        waitsForMemory = false;
        ByteBuf in = received;
        int arrivedBytes = in == null ? 0 : in.readableBytes();
        int take = Math.min(arrivedBytes, partialLength - frame.writerIndex());
        if (frame.writableBytes() <= take && frame.capacity() < partialLength) {
            int capacity =
                    budget.grow(
                            capacityFor(frame.writerIndex() + take, partialLength), partialLength);
            if (capacity > frame.capacity()) {
                frame.capacity(capacity);
            } else {
                waitsForMemory = true;
                take = frame.writableBytes();
            }
        }
        if (in != null) {
            frame.writeBytes(in, take);
            releaseReceivedIfRead(in);
        }
    }

    private void discardExcess() {
        ByteBuf in = received;
        if (in != null && bytesToDiscard > 0) {
            int skipped = Math.min(bytesToDiscard, in.readableBytes());
            in.skipBytes(skipped);
            bytesToDiscard -= skipped;
            releaseReceivedIfRead(in);
        }
    }

    /**
     * The buffer capacity for a frame of {@code length} bytes, of which {@code arrivedBytes} have
     * arrived.
     */
    private static int capacityFor(int arrivedBytes, int length) {
        return (int) Math.min(length, Math.max(256, (long) arrivedBytes * GROWTH));
    }

    /** Returns the length of the next frame, or -1 while the length field is incomplete. */
    private int readLength() throws BadFrameException {
        ByteBuf in = received;
        if (in == null) {
            return -1;
        }
        int length;
        if (lengthBytes == 0 && in.readableBytes() >= Frame.LENGTH_BYTES) {
            length = in.readInt();
        } else {
            while (lengthBytes < Frame.LENGTH_BYTES && in.isReadable()) {
                lengthSoFar = (lengthSoFar << 8) | in.readUnsignedByte();
                lengthBytes++;
            }
            if (lengthBytes < Frame.LENGTH_BYTES) {
                releaseReceivedIfRead(in);
                return -1;
            }
            length = lengthSoFar;
            lengthBytes = 0;
        }
        if (length < 1
                || length >= Frame.LENGTH_CEILING
                || (length > maxFrameBytes && !keepsOversizedPrefix)) {
            throw new BadFrameException(
                    "frame length "
                            + length
                            + " is not between 1 and max-frame-bytes "
                            + maxFrameBytes);
        }
        return length;
    }

    private ByteBuf joined(ByteBuf first, ByteBuf second) {
        ByteBuf both = allocator.directBuffer(first.readableBytes() + second.readableBytes());
        both.writeBytes(first).writeBytes(second);
        first.release();
        second.release();
        return both;
    }

    private void releaseReceivedIfRead(ByteBuf in) {
        if (!in.isReadable()) {
            in.release();
            received = null;
        }
    }

    private void releasePartial() {
        waitsForMemory = false;
        if (partial != null) {
            partial.release();
            partial = null;
        }
        budget.release();
        oversizedLength = 0;
        bytesToDiscard = 0;
    }

    /** Sets the user to whom further memory is charged. */
    public void sentBy(String sender) {
        budget.sentBy(sender);
    }

    /** Sets the limit for the frames whose length has not been read yet. */
    public void limit(int newMaxFrameBytes) {
        maxFrameBytes = newMaxFrameBytes;
    }
}
