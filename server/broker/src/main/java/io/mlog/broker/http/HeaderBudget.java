package io.mlog.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.TooLongHttpContentException;
import java.util.concurrent.Semaphore;

/**
 * Lets only some connections of a broker have large request headers, such as the cookies of a
 * single sign-on proxy. The decoder keeps its buffer, so a connection keeps its permit until it
 * closes. Precedes the decoder; owned by the connection's event loop.
 */
final class HeaderBudget extends ChannelInboundHandlerAdapter {
    /** Larger headers are answered 431. It is also the most that nginx passes on by default. */
    static final int MAX_BYTES = 32 << 10;

    static final int MAX_LARGE = 128;

    /** Every connection may have headers of this size, before any login. */
    private static final int SMALL_BYTES = 8 << 10;

    /** A longer request line is answered 414. */
    static final int LINE_BYTES = 4 << 10;

    private final Semaphore largeHeaders;
    private boolean permitted;

    /** Bytes received since the decoder last passed something on. */
    private long undecodedBytes;

    HeaderBudget(Semaphore largeHeaders) {
        this.largeHeaders = largeHeaders;
    }

    private static boolean isLarge(HttpRequest request) {
        return request.headers().entries().stream()
                        .mapToInt(header -> header.getKey().length() + header.getValue().length())
                        .sum()
                > SMALL_BYTES;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        undecodedBytes += ((ByteBuf) message).readableBytes();
        context.fireChannelRead(message);
        if (undecodedBytes > SMALL_BYTES + LINE_BYTES && !permit(context)) {
            context.close();
        }
    }

    /** The part that follows the decoder. */
    ChannelHandler afterDecoder() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                undecodedBytes = 0;
                if (message instanceof HttpRequest request
                        && isLarge(request)
                        && !permit(context)) {
                    request.setDecoderResult(
                            DecoderResult.failure(new TooLongHttpContentException()));
                }
                context.fireChannelRead(message);
            }
        };
    }

    private boolean permit(ChannelHandlerContext context) {
        if (!permitted && largeHeaders.tryAcquire()) {
            permitted = true;
            context.channel().closeFuture().addListener(_ -> largeHeaders.release());
        }
        return permitted;
    }
}
