package io.mlog.broker.http;

import io.mlog.broker.net.HttpActivity;
import io.mlog.services.metrics.RequestMetrics;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Serves HTTP on one connection, with one {@link HttpExchange} at a time, so that responses keep
 * the order of their requests. Owned by the connection's event loop.
 */
public final class HttpHandler extends ChannelInboundHandlerAdapter implements HttpActivity {
    /** A connection that sends more heads and body parts ahead of their turn is closed. */
    private static final int MAX_PIPELINED = 64;

    private final HttpSite site;
    private final RequestMetrics metrics;
    private final Deque<Object> pipelined = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext context;
    private @Nullable HttpExchange current;
    private boolean proceeding;

    private HttpHandler(HttpSite site, RequestMetrics metrics) {
        this.site = site;
        this.metrics = metrics;
    }

    /** Makes {@code pipeline} speak HTTP from the next byte on. */
    public static void install(ChannelPipeline pipeline, HttpSite site, RequestMetrics metrics) {
        HeaderBudget headers = new HeaderBudget(site.largeHeaders());
        pipeline.addLast(headers);
        pipeline.addLast(
                new HttpServerCodec(
                        new HttpDecoderConfig()
                                .setMaxInitialLineLength(HeaderBudget.LINE_BYTES)
                                .setMaxHeaderSize(HeaderBudget.MAX_BYTES)));
        pipeline.addLast(headers.afterDecoder());
        pipeline.addLast(new HttpHandler(site, metrics));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().attr(HttpActivity.KEY).set(this);
        added.channel().closeFuture().addListener(_ -> dropInput());
    }

    /**
     * The bytes that epoll reads from a paused connection at its end must not wait for a later
     * task.
     */
    private void dropInput() {
        pipelined.forEach(ReferenceCountUtil::release);
        pipelined.clear();
        if (!proceeding && current != null && current.pausesReading()) {
            current.disconnected();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (pipelined.size() == MAX_PIPELINED || !ctx.channel().isActive()) {
            ReferenceCountUtil.release(message);
            ctx.close();
            return;
        }
        pipelined.add(message);
        proceed();
    }

    /** Takes the messages whose turn has come, and reads from the socket only if more can be. */
    private void proceed() {
        ChannelHandlerContext ctx = context;
        if (proceeding || ctx == null) {
            return;
        }
        proceeding = true;
        try {
            while (!pipelined.isEmpty() && ctx.channel().isActive() && takeFirst(ctx)) {}
        } finally {
            proceeding = false;
        }
        ctx.channel()
                .config()
                .setAutoRead(pipelined.isEmpty() && (current == null || !current.pausesReading()));
    }

    private boolean takeFirst(ChannelHandlerContext ctx) {
        if (current != null && !current.isDone()) {
            if (current.isReceived()) {
                return false;
            }
            HttpContent content = (HttpContent) pipelined.remove();
            try {
                current.receive(content);
            } finally {
                content.release();
            }
            return true;
        }
        HttpRequest request = (HttpRequest) pipelined.remove();
        // The decoder attaches an empty body to a request whose first line is malformed.
        ReferenceCountUtil.release(request);
        current = new HttpExchange(ctx, site, request, metrics, this::proceed);
        current.start();
        return true;
    }

    @Override
    public boolean isWaiting() {
        return current != null && current.isWaiting();
    }

    @Override
    public boolean readsTooSlowly() {
        return current != null && current.isResponseOverdue() && site.unread().isScarce();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (current != null) {
            current.disconnected();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close(); // the peer disconnected or sent invalid HTTP
    }
}
