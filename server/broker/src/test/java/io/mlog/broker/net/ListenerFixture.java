package io.mlog.broker.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.sockets.Transport;
import io.mlog.broker.security.Security;
import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Unused;
import io.mlog.model.HostPort;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** A listener on a free port, with fakes behind it. */
final class ListenerFixture implements AutoCloseable {
    static final ListenAddress FREE_PORT = new ListenAddress(new HostPort("127.0.0.1", 0));

    final FakeServices services = new FakeServices();
    final Metrics metrics = new Metrics();
    final RequestMetrics requests = new RequestMetrics();
    final Listener listener;
    final MemoryBudget memory;

    private ListenerFixture(ConnectionLimits limits, Transport transport, long answerMs)
            throws IOException {
        ListenerServices beforeReady = beforeReady(metrics, requests);
        memory = beforeReady.memory();
        listener = Listener.bind(List.of(FREE_PORT), transport, limits, beforeReady, answerMs);
    }

    static ListenerServices beforeReady(Metrics metrics, RequestMetrics requests) {
        return new ListenerServices(
                (request, exchange) ->
                        exchange.reply(() -> ByteBuffer.wrap("{not ready}".getBytes(UTF_8))),
                ListenerFixture::installHttp,
                metrics,
                requests,
                new Security(BrokerConfig.ofFlags(), Unused.workers(), MemoryBudget.ofWholeHeap()),
                Optional.empty(),
                MemoryBudget.ofWholeHeap());
    }

    static ListenerFixture starting(ConnectionLimits limits) throws IOException {
        return new ListenerFixture(
                limits, Transport.of(Sockets.FASTEST, 2, Listener.THREADS), Listener.ANSWER_MS);
    }

    /** One whose end waits for answers longer than any test takes. */
    static ListenerFixture servingToTheLast() throws IOException {
        return new ListenerFixture(
                        ConnectionLimits.DEFAULT,
                        Transport.of(Sockets.FASTEST, 2, Listener.THREADS),
                        30_000)
                .serve();
    }

    static ListenerFixture serving(ConnectionLimits limits) throws IOException {
        return starting(limits).serve();
    }

    static ListenerFixture serving() throws IOException {
        return serving(ConnectionLimits.DEFAULT);
    }

    static ListenerFixture servingOnNio() throws IOException {
        return new ListenerFixture(
                        ConnectionLimits.DEFAULT,
                        Transport.of(Sockets.PORTABLE, 2, Listener.THREADS),
                        Listener.ANSWER_MS)
                .serve();
    }

    ListenerFixture serve() {
        listener.serve(new RequestServices(services::json, services::kafka));
        return this;
    }

    Peer connect() throws IOException {
        return Peer.connect(listener.port());
    }

    int port() {
        return listener.port();
    }

    /** One figure of the metrics page. */
    double metric(String line) {
        return new String(metrics.scrape(), UTF_8)
                .lines()
                .filter(each -> each.startsWith(line + " "))
                .mapToDouble(each -> Double.parseDouble(each.substring(line.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no metric " + line));
    }

    @Override
    public void close() {
        listener.close();
    }

    /** HTTP as far as it matters here: whatever comes is answered by one word. */
    private static void installHttp(ChannelPipeline pipeline) {
        pipeline.addLast(
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext ctx, Object message) {
                        ((ByteBuf) message).release();
                        ctx.writeAndFlush(Unpooled.copiedBuffer("HTTP!", UTF_8))
                                .addListener(ChannelFutureListener.CLOSE);
                    }
                });
    }
}
