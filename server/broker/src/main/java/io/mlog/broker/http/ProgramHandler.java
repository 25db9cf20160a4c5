package io.mlog.broker.http;

import io.mlog.broker.net.HttpActivity;
import io.mlog.metrics.RequestMetrics;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of programs on one connection, one at a time, and passes requests for pages
 * on to the {@link HttpHandler}. Responses keep the order of their requests. Owned by the
 * connection's event loop.
 */
final class ProgramHandler extends ChannelInboundHandlerAdapter implements HttpActivity {
    /** A connection that sends more heads and body parts ahead of their turn is closed. */
    private static final int MAX_PIPELINED = 64;

    private final ProgramSite site;
    private final RequestMetrics metrics;
    private final BooleanSupplier servesPage;
    private final Deque<Object> pipelined = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext context;
    private @Nullable ProgramExchange current;
    private boolean proceeding;

    ProgramHandler(ProgramSite site, RequestMetrics metrics, BooleanSupplier servesPage) {
        this.site = site;
        this.metrics = metrics;
        this.servesPage = servesPage;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().attr(HttpActivity.KEY).set(this);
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
    void proceed() {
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
        current = null;
        Optional<ProgramSite.Route> route =
                pipelined.element() instanceof HttpRequest request
                        ? site.route(request)
                        : Optional.empty();
        if (route.isEmpty()) {
            ctx.fireChannelRead(pipelined.remove());
            return true;
        }
        if (servesPage.getAsBoolean()) {
            return false;
        }
        HttpRequest request = (HttpRequest) pipelined.remove();
        current = new ProgramExchange(ctx, site, route.get(), request, metrics, this::proceed);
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
        pipelined.forEach(ReferenceCountUtil::release);
        pipelined.clear();
        if (current != null) {
            current.disconnected();
        }
        ctx.fireChannelInactive();
    }
}
