package io.mlog.broker.http;

import io.mlog.broker.net.Peers;
import io.mlog.metrics.RequestMetrics;
import io.mlog.metrics.RequestStats;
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
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Serves a {@link HttpSite} on one connection, a request when the answer to the one before is sent.
 * Owned by the connection's event loop.
 */
public final class HttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** A connection that sends more requests ahead of their answers is closed. */
    private static final int MAX_WAITING = 16;

    /** The same for the bodies of those behind the first. */
    private static final int MAX_WAITING_BYTES = 4096;

    /** The first is being answered. */
    private final Deque<FullHttpRequest> waiting = new ArrayDeque<>();

    private final HttpSite site;
    private final RequestStats stats;
    private final ProgramHandler programs;

    private HttpHandler(HttpSite site, RequestMetrics metrics) {
        this.site = site;
        this.stats = metrics.of("http", "page");
        this.programs = new ProgramHandler(site.programs(), metrics, () -> !waiting.isEmpty());
    }

    /** Makes {@code pipeline} speak HTTP from the next byte on. */
    public static void install(ChannelPipeline pipeline, HttpSite site, RequestMetrics metrics) {
        HeaderBudget headers = new HeaderBudget(site.largeHeaders());
        pipeline.addLast(headers);
        pipeline.addLast(
                new HttpServerCodec(
                        new HttpDecoderConfig().setMaxHeaderSize(HeaderBudget.MAX_BYTES)));
        pipeline.addLast(headers.afterDecoder());
        HttpHandler pages = new HttpHandler(site, metrics);
        pipeline.addLast(pages.programs);
        pipeline.addLast(new BodyBudget(site.largeBodies()));
        pipeline.addLast(new HttpObjectAggregator(BodyBudget.MAX_BYTES));
        pipeline.addLast(pages);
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
                .exceptionally(failure -> HttpFailure.of(failure).asPage())
                .thenAcceptAsync(
                        answer -> {
                            stats.answered(System.nanoTime() - begun, answer.status() >= 400);
                            send(context, request, answer);
                        },
                        loopOf(context));
    }

    /** Runs tasks on the connection's event loop, at once if that is the calling thread. */
    static Executor loopOf(ChannelHandlerContext context) {
        return task -> {
            if (context.executor().inEventLoop()) {
                task.run();
            } else {
                context.executor().execute(task);
            }
        };
    }

    private CompletableFuture<HttpAnswer> answer(
            ChannelHandlerContext context, FullHttpRequest request) {
        if (!request.decoderResult().isSuccess()) {
            return HttpFailure.ofDecoding(request.decoderResult().cause()).asPage().now();
        }
        try {
            return CompletableFuture.completedFuture(
                            HttpQuestion.of(request, Peers.of(context.channel())))
                    .thenCompose(site::answer);
        } catch (IllegalArgumentException e) {
            return HttpAnswer.text(400, "the path cannot be decoded: " + e.getMessage()).now();
        }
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
                    } else {
                        programs.proceed();
                    }
                });
    }

    private static FullHttpResponse response(HttpAnswer answer, boolean head) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(answer.status()),
                        head ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
        setCommonHeaders(response.headers(), answer.contentType());
        HttpUtil.setContentLength(response, answer.body().remaining());
        answer.headers().forEach(response.headers()::set);
        return response;
    }

    /** Sets the headers of every response, which keep browsers from caching or running it. */
    static void setCommonHeaders(HttpHeaders headers, String contentType) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, Html.POLICY)
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "same-origin")
                .set("Cross-Origin-Resource-Policy", "same-origin");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close(); // the peer disconnected or sent invalid HTTP
    }
}
