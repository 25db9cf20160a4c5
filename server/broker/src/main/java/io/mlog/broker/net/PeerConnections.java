package io.mlog.broker.net;

import io.mlog.metrics.MetricSource;
import io.mlog.metrics.Samples;
import io.mlog.model.HostPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The connections from this broker to the ports of other brokers, and their event loops. Any
 * thread.
 */
public final class PeerConnections implements MetricSource, AutoCloseable {
    private static final int CONNECT_MS = 3_000;

    private final Transport transport;
    private final PeerSecurity security;
    private final FrameBudget budget;
    private final int maxFrameBytes;
    private final LongSupplier nanoTime;
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();

    private PeerConnections(
            Transport transport, PeerSecurity security, int maxFrameBytes, LongSupplier nanoTime) {
        this.transport = transport;
        this.security = security;
        this.maxFrameBytes = maxFrameBytes;
        this.nanoTime = nanoTime;
        this.budget = new FrameBudget(maxFrameBytes);
    }

    /**
     * Starts no connection and no thread yet.
     *
     * @param threadName of the event loops
     * @param maxFrameBytes longest frame accepted from a peer; the unfinished frames of all peers
     *     together may take twice that
     */
    public static PeerConnections start(
            Sockets sockets,
            PeerSecurity security,
            int eventLoops,
            String threadName,
            int maxFrameBytes,
            LongSupplier nanoTime) {
        return new PeerConnections(
                Transport.of(sockets, eventLoops, threadName), security, maxFrameBytes, nanoTime);
    }

    /** Creates the connection to that port; it connects when there is first a frame to send. */
    public PeerConnection line(HostPort address, PeerConnection.Peer peer) {
        return new PeerConnection(this, transport.loops().next(), address, peer);
    }

    Bootstrap bootstrap() {
        return new Bootstrap()
                .channel(transport.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MS);
    }

    PeerSecurity security() {
        return security;
    }

    FrameBudget budget() {
        return budget;
    }

    int maxFrameBytes() {
        return maxFrameBytes;
    }

    LongAdder bytesIn() {
        return bytesIn;
    }

    LongAdder bytesOut() {
        return bytesOut;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** Bytes held for unfinished frames. */
    public long heldBytes() {
        return budget.heldBytes();
    }

    @Override
    public void collect(Samples samples) {
        samples.counter(
                "mlog_peer_in_bytes",
                "Bytes received on connections that this broker opened to other brokers.",
                (double) bytesIn.sum());
        samples.counter(
                "mlog_peer_out_bytes",
                "Bytes sent on connections that this broker opened to other brokers.",
                (double) bytesOut.sum());
        samples.gauge(
                "mlog_peer_partial_frame_bytes",
                "Memory held for partially received responses from other brokers.",
                (double) heldBytes());
    }

    /**
     * Closes every connection without a message to its peer, ends the threads, and waits for them.
     */
    @Override
    public void close() {
        transport.loops().shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }
}
