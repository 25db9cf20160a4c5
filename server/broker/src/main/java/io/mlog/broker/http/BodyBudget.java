package io.mlog.broker.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets only a few connections of a broker have a large body, such as a record, at a time. Such a
 * request is the last of its connection, and has a bounded time. Owned by the connection's event
 * loop.
 */
final class BodyBudget extends ChannelInboundHandlerAdapter {
    /** Larger bodies are answered 413. */
    static final int MAX_BYTES = 2 << 20;

    static final int MAX_LARGE = 4;

    /** Every connection may have one of this size on the heap, before any login. */
    private static final int SMALL_BYTES = 4 << 10;

    private static final long LARGE_SECONDS = 60;

    private final Semaphore largeBodies;
    private boolean large;
    private boolean ended;

    BodyBudget(Semaphore largeBodies) {
        this.largeBodies = largeBodies;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (ended) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (message instanceof HttpRequest request && isLarge(request)) {
            admit(context, request);
        }
        ended |= large && message instanceof LastHttpContent;
        context.fireChannelRead(message);
    }

    private static boolean isLarge(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return false;
        }
        long length = HttpUtil.getContentLength(request, 0L);
        return HttpUtil.isTransferEncodingChunked(request)
                || (length > SMALL_BYTES && length <= MAX_BYTES);
    }

    private void admit(ChannelHandlerContext context, HttpRequest request) {
        HttpUtil.setKeepAlive(request, false);
        large = largeBodies.tryAcquire();
        if (large) {
            var timeout =
                    context.executor()
                            .schedule(
                                    () -> {
                                        context.close();
                                    },
                                    LARGE_SECONDS,
                                    TimeUnit.SECONDS);
            context.channel()
                    .closeFuture()
                    .addListener(_ -> {
                        timeout.cancel(false);
                        largeBodies.release();
                    });
        } else {
            ended = true;
            request.setDecoderResult(DecoderResult.failure(new TooLongHttpContentException()));
        }
    }
}
