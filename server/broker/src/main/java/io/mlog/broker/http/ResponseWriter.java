package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Writes the response to a request. It asks a stream for more only when the socket has taken the
 * previous bytes. Owned by the connection's event loop.
 */
final class ResponseWriter {
    /** By default the kernel buffers megabytes for each stalled follower. */
    private static final int STREAM_SEND_BUFFER_BYTES = 64 << 10;

    /** While memory is scarce, a client gets this time plus 1 ms per KiB to read a write. */
    private static final long READ_GRACE_MS = 5000;

    private final ChannelHandlerContext context;
    private final HttpSite site;
    private final Router.Route route;
    private final HttpRequest request;
    private boolean unsent;
    private boolean overdue;

    ResponseWriter(
            ChannelHandlerContext context, HttpSite site, Router.Route route, HttpRequest request) {
        this.context = context;
        this.site = site;
        this.route = route;
        this.request = request;
    }

    boolean isHead() {
        return request.method().equals(HttpMethod.HEAD);
    }

    boolean hasUnsentBytes() {
        return unsent;
    }

    /** Whether the client reads too slowly to keep memory that others need. */
    boolean isOverdue() {
        return overdue;
    }

    void sendContinue() {
        context.writeAndFlush(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }

    /**
     * @param authenticated a stream ends as soon as this is false
     * @param sent called after the last byte; if a write fails, the connection is closed instead
     */
    void send(Response given, boolean keepAlive, BooleanSupplier authenticated, Runnable sent) {
        Response response = route.isPage() ? given : forEventSource(request, given);
        context.write(head(response, keepAlive));
        ByteBuf body = isHead() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(response.body());
        if (response.stream().isEmpty() || isHead()) {
            write(new DefaultLastHttpContent(body), sent);
        } else {
            Http.BodyStream stream = response.stream().get();
            context.channel().config().setOption(ChannelOption.SO_SNDBUF, STREAM_SEND_BUFFER_BYTES);
            write(new DefaultHttpContent(body), () -> pull(stream, authenticated, sent));
        }
    }

    /**
     * An EventSource gives up after any error status, but reconnects when a stream ends. One that
     * is resuming therefore gets a temporary error as the only event of a stream.
     */
    private static Response forEventSource(HttpRequest request, Response response) {
        if (response.status() != 503 || !resumesStream(request)) {
            return response;
        }
        // The ID is repeated because some clients forget it after a stream that has none.
        return Response.of(
                200,
                "text/event-stream",
                "retry: 1000\nid: %s\nevent: problem\ndata: %s\n\n"
                        .formatted(
                                request.headers().get("last-event-id"),
                                UTF_8.decode(response.body()).toString().strip()));
    }

    private static boolean resumesStream(HttpRequest request) {
        return request.method().name().equals("GET")
                && request.headers().contains("last-event-id")
                && request.headers()
                        .get("accept", "")
                        .toLowerCase(Locale.ROOT)
                        .contains("text/event-stream");
    }

    private void pull(Http.BodyStream stream, BooleanSupplier authenticated, Runnable sent) {
        var _ =
                stream.next()
                        .whenCompleteAsync(
                                (bytes, failure) -> {
                                    if (failure != null) {
                                        context.close();
                                    } else if (bytes.isEmpty() || !authenticated.getAsBoolean()) {
                                        write(LastHttpContent.EMPTY_LAST_CONTENT, sent);
                                    } else {
                                        write(
                                                new DefaultHttpContent(
                                                        Unpooled.wrappedBuffer(bytes.get())),
                                                () -> pull(stream, authenticated, sent));
                                    }
                                },
                                context.executor());
    }

    private void write(HttpContent content, Runnable next) {
        int bytes = content.content().readableBytes();
        site.unread().add(bytes);
        unsent = true;
        ChannelFuture write = context.writeAndFlush(content);
        if (!write.isDone()) {
            Future<?> timer =
                    context.executor()
                            .schedule(
                                    () -> {
                                        overdue = true;
                                    },
                                    READ_GRACE_MS + bytes / 1024,
                                    TimeUnit.MILLISECONDS);
            write.addListener(_ -> timer.cancel(false));
        }
        write.addListener(written -> {
            overdue = false;
            site.unread().add(-bytes);
            unsent = false;
            if (written.isSuccess()) {
                next.run();
            } else {
                context.close();
            }
        });
    }

    private HttpResponse head(Response response, boolean keepAlive) {
        HttpResponse head =
                new DefaultHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        setCommonHeaders(head.headers(), response.contentType());
        response.headers().forEach(head.headers()::set);
        if (response.status() == 304) {
            // A cache would apply the type and the length to the content that it has.
            head.headers().remove(HttpHeaderNames.CONTENT_TYPE);
        } else if (response.stream().isEmpty()) {
            HttpUtil.setContentLength(head, response.body().remaining());
        } else if (request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
            HttpUtil.setTransferEncodingChunked(head, true);
        }
        site.access()
                .listedOrigin(request.headers().get("origin", ""))
                .filter(_ -> !route.isPage())
                .ifPresent(origin ->
                        head.headers()
                                .set("access-control-allow-origin", origin)
                                .set(
                                        "access-control-expose-headers",
                                        "Mlog-Next, Mlog-Caught-Up, Retry-After, ETag")
                                .set("vary", "origin"));
        if (!keepAlive || !request.protocolVersion().isKeepAliveDefault()) {
            head.headers().set("connection", keepAlive ? "keep-alive" : "close");
        }
        return head;
    }

    /** Sets the headers of every response, which keep browsers from caching or running it. */
    private static void setCommonHeaders(HttpHeaders headers, String contentType) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, Html.POLICY)
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "same-origin")
                .set("Cross-Origin-Resource-Policy", "same-origin");
    }
}
