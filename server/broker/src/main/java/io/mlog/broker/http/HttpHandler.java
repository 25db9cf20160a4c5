package io.mlog.broker.http;

import io.mlog.broker.net.Peers;
import io.mlog.metrics.RequestMetrics;
import io.mlog.metrics.RequestStats;
import io.mlog.model.MlogException;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a {@link HttpSite} on one connection, a request when the answer to the one before is sent.
 * Owned by the connection's event loop.
 */
public final class HttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpHandler.class);

    /** A connection that sends more requests ahead of their answers is closed. */
    private static final int MAX_WAITING = 16;

    /** The same for the bodies of those behind the first. */
    private static final int MAX_WAITING_BYTES = 4096;

    /** The first is being answered. */
    private final Deque<FullHttpRequest> waiting = new ArrayDeque<>();

    private final HttpSite site;
    private final RequestStats stats;

    private HttpHandler(HttpSite site, RequestStats stats) {
        this.site = site;
        this.stats = stats;
    }

    /** Makes {@code pipeline} speak HTTP from the next byte on. */
    public static void install(ChannelPipeline pipeline, HttpSite site, RequestMetrics metrics) {
        HeaderBudget headers = new HeaderBudget(site.largeHeaders());
        pipeline.addLast(headers);
        pipeline.addLast(
                new HttpServerCodec(
                        new HttpDecoderConfig().setMaxHeaderSize(HeaderBudget.MAX_BYTES)));
        pipeline.addLast(headers.afterDecoder());
        pipeline.addLast(new BodyBudget(site.largeBodies()));
        pipeline.addLast(new HttpObjectAggregator(BodyBudget.MAX_BYTES));
        pipeline.addLast(new HttpHandler(site, metrics.of("http", "page")));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (waiting.size() == MAX_WAITING
                || (!waiting.isEmpty()
                        && (request.content().readableBytes() > MAX_WAITING_BYTES
                                || HeaderBudget.isLarge(request)))) {
            context.close();
            return;
        }
        // A copy on the heap: nothing is left to release when the connection ends.
        waiting.add(
                request.replace(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(request.content()))));
        if (waiting.size() == 1) {
            serveFirst(context);
        }
    }

    private void serveFirst(ChannelHandlerContext context) {
        long begun = System.nanoTime();
        FullHttpRequest request = waiting.getFirst();
        answer(context, request)
                .exceptionally(HttpHandler::failed)
                .thenAcceptAsync(
                        answer -> {
                            stats.answered(System.nanoTime() - begun, answer.status() >= 400);
                            send(context, request, answer);
                        },
                        task -> {
                            if (context.executor().inEventLoop()) {
                                task.run();
                            } else {
                                context.executor().execute(task);
                            }
                        });
    }

    private CompletableFuture<HttpAnswer> answer(
            ChannelHandlerContext context, FullHttpRequest request) {
        if (request.decoderResult().cause() instanceof TooLongHttpContentException) {
            return HttpAnswer.text(503, "too many large requests are in progress; try again").now();
        }
        if (request.decoderResult().cause() instanceof TooLongHttpHeaderException) {
            return HttpAnswer.text(
                            431,
                            "the request headers exceed %d bytes: shorten the Cookie and Authorization headers, or let the reverse proxy remove them"
                                    .formatted(HeaderBudget.MAX_BYTES))
                    .now();
        }
        if (!request.decoderResult().isSuccess()) {
            return HttpAnswer.text(400, "malformed HTTP request").now();
        }
        try {
            return CompletableFuture.completedFuture(
                            HttpQuestion.of(request, Peers.of(context.channel())))
                    .thenCompose(site::answer);
        } catch (IllegalArgumentException e) {
            return HttpAnswer.text(400, "the path cannot be decoded: " + e.getMessage()).now();
        }
    }

    private static HttpAnswer failed(Throwable bug) {
        if (MlogException.causeOf(bug) instanceof MlogException busy && busy.code().retriable()) {
            return HttpAnswer.text(503, busy.reason()).with("retry-after", "1");
        }
        LOG.error("an HTTP request failed", bug);
        return HttpAnswer.text(500, "internal error; see the broker's log for details");
    }

    private void send(ChannelHandlerContext context, FullHttpRequest request, HttpAnswer answer) {
        boolean keepAlive = HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess();
        FullHttpResponse response = response(answer, request.method().equals(HttpMethod.HEAD));
        HttpUtil.setKeepAlive(response, keepAlive);
        context.writeAndFlush(response)
                .addListener(sent -> {
                    if (!keepAlive || !sent.isSuccess()) {
                        context.close();
                        return;
                    }
                    waiting.removeFirst();
                    if (!waiting.isEmpty()) {
                        serveFirst(context);
                    }
                });
    }

    private static FullHttpResponse response(HttpAnswer answer, boolean head) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(answer.status()),
                        head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.contentType())
                .set(HttpHeaderNames.CONTENT_LENGTH, answer.body().remaining())
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, Html.POLICY)
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "same-origin")
                .set("Cross-Origin-Resource-Policy", "same-origin");
        answer.headers().forEach(response.headers()::set);
        return response;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close(); // the peer disconnected or sent invalid HTTP
    }
}
