package io.mlog.client;

import io.mlog.model.MlogException;
import io.mlog.protocol.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects each response in an array of its exact size, so that no buffer outside the heap grows
 * with it. Owned by the event loop.
 */
final class ResponseFrames extends SimpleChannelInboundHandler<ByteBuf> {
    private final int maxFrameBytes;
    private final IntConsumer beforeResponse;
    private final Consumer<byte[]> receiver;
    private byte @Nullable [] payload;
    private long length;

    /** The received bytes of the length field, and then of the payload. */
    private int filledBytes;

    ResponseFrames(int maxFrameBytes, IntConsumer beforeResponse, Consumer<byte[]> receiver) {
        super(ByteBuf.class);
        this.maxFrameBytes = maxFrameBytes;
        this.beforeResponse = beforeResponse;
        this.receiver = receiver;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        while (bytes.isReadable()) {
            if (payload == null) {
                readLength(bytes);
            }
            byte[] frame = payload;
            if (frame != null) {
                int count = Math.min(bytes.readableBytes(), frame.length - filledBytes);
                bytes.readBytes(frame, filledBytes, count);
                filledBytes += count;
                if (filledBytes == frame.length) {
                    payload = null;
                    length = 0;
                    filledBytes = 0;
                    receiver.accept(frame);
                }
            }
        }
    }

    /** After an exception, which closes the connection, no further length is ever complete. */
    private void readLength(ByteBuf bytes) {
        length = (length << Byte.SIZE) | bytes.readUnsignedByte();
        if (++filledBytes == Frame.LENGTH_BYTES) {
            if (length > maxFrameBytes) {
                throw new TooLongFrameException(
                        "a response of %s bytes exceeds the maximum frame size of %s bytes"
                                .formatted(length, maxFrameBytes));
            }
            try {
                beforeResponse.accept((int) length);
            } catch (MlogException e) {
                throw new Rejected(e);
            }
            payload = new byte[(int) length];
            filledBytes = 0;
        }
    }

    /** The application has no room for a response. */
    static final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1;

        final MlogException reason;

        Rejected(MlogException reason) {
            super(reason);
            this.reason = reason;
        }
    }
}
