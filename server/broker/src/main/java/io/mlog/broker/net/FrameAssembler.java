package io.mlog.broker.net;

import io.mlog.protocol.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts one connection's bytes into frames. Owner: the connection's event loop.
 *
 * <p>A frame that arrived complete in one read is not copied. A frame that spans several reads is
 * collected in its own buffer, which grows with the received bytes: never beyond {@value #GROWTH}
 * times their number, unless it is the frame's turn in the {@link FrameBudget}. So a peer that only
 * announces a long frame takes no memory; and {@link #target} lets the socket read straight into
 * that buffer.
 *
 * <p>A frame longer than the limit either ends the stream, or its beginning is kept and the rest
 * dropped as it arrives, so that the peer can be told and the stream goes on.
 *
 * <p>Holds no buffer while it waits for the next frame to begin.
 */
final class FrameAssembler {
    /** Capacity of a partial frame's buffer, as a multiple of its received bytes. */
    static final int GROWTH = 4;

    /** What is kept of a frame that is too long: its header, and the names that follow it. */
    static final int BEGINNING_BYTES = 64 << 10;

    private final ByteBufAllocator allocator;
    private final FrameBudget.Claim budget;
    private int maxFrameBytes;
    private final boolean keepsBeginnings;

    /** Bytes received and not yet processed. */
    private @Nullable ByteBuf received;

    /** The frame being collected, or a complete one that the caller uses. */
    private @Nullable ByteBuf partial;

    private int partialLength;

    /** Length of the frame of which {@link #partial} is the beginning; 0 when it is all of it. */
    private int wholeLength;

    /** Bytes of that frame that are still to be dropped. */
    private int toDrop;

    private boolean waitsForMemory;

    /** Bytes of a length field that arrived in pieces, and their number. */
    private int lengthSoFar;

    private int lengthBytes;

    /**
     * @param keepsBeginnings whether {@link #next} gives the beginning of a frame that is too long,
     *     and does not throw
     * @param whenMemory called on any thread when it is this assembler's turn to get memory
     */
    FrameAssembler(
            ByteBufAllocator allocator,
            FrameBudget budget,
            int maxFrameBytes,
            boolean keepsBeginnings,
            Runnable whenMemory) {
        this.allocator = allocator;
        this.budget = budget.new Claim(whenMemory);
        this.maxFrameBytes = maxFrameBytes;
        this.keepsBeginnings = keepsBeginnings;
    }

    /** The buffer into which the next bytes may be read directly; null: any other buffer. */
    @Nullable ByteBuf target() {
        return received == null
                        && partial != null
                        && partial.writerIndex() < partialLength
                        && partial.isWritable()
                ? partial
                : null;
    }

    /** Takes received bytes; the buffer may be {@link #target} itself, with bytes appended. */
    @SuppressWarnings("ReferenceEquality") // Compares the buffers themselves, not their bytes.
    void feed(ByteBuf bytes) {
        if (bytes == partial || !bytes.isReadable()) {
            bytes.release();
        } else if (received == null) {
            received = bytes;
        } else {
            received = joined(received, bytes);
        }
    }

    /**
     * The next complete frame's payload, or null when more bytes are needed. The caller may change
     * it, and may use it until the next call of any method here.
     *
     * @throws BadFrameException when the stream cannot be read any further
     */
    @Nullable ByteBuffer next() throws BadFrameException {
        if (partial != null) {
            return nextOfPartial(partial);
        }
        int length = readLength();
        if (length < 0) {
            return null;
        }
        if (length > maxFrameBytes) {
            wholeLength = length;
            int kept = Math.min(maxFrameBytes, BEGINNING_BYTES);
            toDrop = length - kept;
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
     * The length of the frame of which {@link #next} has just given the beginning only, since it is
     * too long; 0 after a whole frame.
     */
    int tooLong() {
        return wholeLength;
    }

    /**
     * Whether {@link #next} returned null for lack of memory. The caller stops reading, and calls
     * it again later.
     */
    boolean waitsForMemory() {
        return waitsForMemory;
    }

    /** Whether bytes that are read now may have to wait in their read buffer. */
    boolean mayHaveToWait() {
        return budget.mayHaveToWait();
    }

    /** Makes {@link #next} return the whole frame that it has just returned once more. */
    void putBack(int length) {
        if (partial != null) {
            partial.readerIndex(0);
        } else if (received != null) {
            received.readerIndex(received.readerIndex() - length);
            lengthSoFar = length;
            lengthBytes = Frame.LENGTH_BYTES;
        }
    }

    /** Whether a frame has begun that is not complete yet. */
    boolean isInsideFrame() {
        return lengthBytes > 0 || isUnfinished();
    }

    /** How many bytes of an unfinished frame have arrived. */
    int unfinishedBytes() {
        return isUnfinished() && partial != null ? partial.writerIndex() : 0;
    }

    private boolean isUnfinished() {
        return partial != null && (partial.writerIndex() < partialLength || toDrop > 0);
    }

    /** Drops everything. Idempotent. */
    void close() {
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
            drop();
        }
        if (isUnfinished()) {
            return null;
        }
        frame.readerIndex(partialLength);
        return frame.nioBuffer(0, partialLength);
    }

    private void beginPartial(int length) {
        int have = received == null ? 0 : received.readableBytes();
        int capacity = budget.grow(grown(have, length), length);
        partialLength = length;
        ByteBuf frame = allocator.directBuffer(capacity, length);
        partial = frame;
        fillPartial(frame);
    }

    private void fillPartial(ByteBuf frame) {
        waitsForMemory = false;
        ByteBuf in = received;
        int have = in == null ? 0 : in.readableBytes();
        int take = Math.min(have, partialLength - frame.writerIndex());
        if (frame.writableBytes() <= take && frame.capacity() < partialLength) {
            int capacity =
                    budget.grow(grown(frame.writerIndex() + take, partialLength), partialLength);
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

    private void drop() {
        ByteBuf in = received;
        if (in != null && toDrop > 0) {
            int now = Math.min(toDrop, in.readableBytes());
            in.skipBytes(now);
            toDrop -= now;
            releaseReceivedIfRead(in);
        }
    }

    /** Capacity for a frame of {@code length} bytes of which {@code have} arrived. */
    private static int grown(int have, int length) {
        return (int) Math.min(length, Math.max(256, (long) have * GROWTH));
    }

    /** The length of the next frame, or -1 while it is not whole. */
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
                || (length > maxFrameBytes && !keepsBeginnings)) {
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
        wholeLength = 0;
        toDrop = 0;
    }

    /** Sets the user for whom further memory is taken. */
    void sentBy(String sender) {
        budget.sentBy(sender);
    }

    /** Sets the limit for the frames whose length has not been read yet. */
    void limit(int newMaxFrameBytes) {
        maxFrameBytes = newMaxFrameBytes;
    }
}
