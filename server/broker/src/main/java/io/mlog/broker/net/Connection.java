package io.mlog.broker.net;

import io.mlog.broker.net.sockets.FileDescriptors;
import io.mlog.config.ConnectionRules;
import io.mlog.model.Principals;
import io.mlog.services.memory.BufferMemory;
import io.mlog.services.memory.UserParts;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One accepted connection of any protocol: counts it, watches its time limits and closes it. The
 * first handler of its pipeline. Owner: its event loop.
 *
 * <p>The time limits are checked a few times per limit, so that an ordinary read costs no timer. A
 * connection that waits for our answer is never idle.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** Before the protocol is known: no request, no pending answer. */
    private static final Phase OPENING = new Phase() {};

    private static final long NOTHING_TO_SEND = 0;
    private static final long UNREAD_UNDER_PRESSURE_MS = 5_000;

    private final ListenerContext context;
    private final Channel channel;

    private Phase phase = OPENING;
    private boolean admitted;
    private boolean asked;
    private @Nullable Protocol protocol;
    private String user = Principals.ANONYMOUS;
    private @Nullable Runnable uncountUser;

    private long startedNanos;
    private long readingSinceNanos;
    private long lastByteNanos;
    private long lastSentNanos;
    private long lastProgress = NOTHING_TO_SEND;

    Connection(ListenerContext context, Channel channel) {
        this.context = context;
        this.channel = channel;
    }

    /** The state of the connection that its time limits depend on. */
    interface Phase {
        /** Whether the peer waits for an answer. */
        default boolean isWaiting() {
            return false;
        }

        /** Whether unread responses of this peer hold memory that others are waiting for. */
        default boolean holdsScarceMemory() {
            return false;
        }

        /** The same for a peer that has had its time to read, even if it makes progress. */
        default boolean readsTooSlowly() {
            return false;
        }

        /** Whether the peer has yet to log in, for which it has the time of a first request. */
        default boolean owesLogin() {
            return false;
        }

        /** Whether a request has begun and is not complete. */
        default boolean isInsideRequest() {
            return false;
        }

        /** Whether so much of a request has arrived that the rest may take longer. */
        default boolean isWellIntoRequest() {
            return false;
        }

        /** How long the connection may be silent while no answer is pending, in ms. */
        default long quietLimitMs(ConnectionLimits limits) {
            return isInsideRequest()
                    ? Math.min(limits.idleMs(), limits.firstFrameMs())
                    : limits.idleMs();
        }

        /** The broker begins to serve, or takes no more requests. */
        default void resume() {}

        /** Sends the pending answers and takes no more requests. */
        default void end(Connection connection) {
            connection.channel.close();
        }
    }

    ListenerContext context() {
        return context;
    }

    Channel channel() {
        return channel;
    }

    /** What the listener of this connection requires. */
    ConnectionRules rules() {
        return context.security().config().rulesOf(Peers.listener(channel));
    }

    /** The protocol is known now, and does not change. */
    void speaks(Protocol decided, Phase newPhase) {
        protocol = decided;
        phase = newPhase;
        context.metrics().open(decided).increment();
    }

    /** Counts the connection for that principal. Returns the reason if the caller must close it. */
    Optional<String> countFor(String principal) {
        if (principal.equals(user) || !channel.isActive()) {
            return Optional.empty();
        }
        uncountUser();
        if (UserParts.isUser(principal) && !principal.equals(Principals.NODE)) {
            uncountUser = context.connections().countFor(principal);
            if (uncountUser == null) {
                String reason =
                        UserParts.rejection(
                                principal,
                                "the limit of %d connections is almost reached: close connections, or raise max-connections"
                                        .formatted(context.limits().maxConnections()));
                report(CloseReason.TOO_MANY, reason);
                return Optional.of(reason);
            }
        }
        user = principal;
        return Optional.empty();
    }

    private void uncountUser() {
        if (uncountUser != null) {
            uncountUser.run();
            uncountUser = null;
        }
        user = Principals.ANONYMOUS;
    }

    /** A complete request arrived. */
    void asked() {
        asked = true;
    }

    /** Whether the listener is closing: no request is taken any more. */
    boolean isEnding() {
        return context.connections().isEnding();
    }

    /** Any thread: checks again whether requests may be taken. */
    void resume() {
        channel.eventLoop().execute(() -> phase.resume());
    }

    /** Any thread, once {@link #isEnding}: answers pending requests, then closes. */
    void end() {
        channel.eventLoop().execute(() -> phase.end(this));
    }

    /** Closes because of a client's error, and logs it once per client and minute. */
    void closeFor(CloseReason reason, String what) {
        context.complain(peer(), what + "; connection closed");
        close(reason);
    }

    /** Counts and logs a client's error; the caller closes the connection. */
    void report(CloseReason reason, String what) {
        context.complain(peer(), what + "; connection closed");
        context.metrics().closed(reason).increment();
    }

    /**
     * The last bound of the memory outside the heap. It also covers what no share counts, such as
     * the read buffers of paused connections and the records that TLS has encrypted. Only a
     * connection that is about to keep buffers is closed.
     */
    void closeIfBuffersAreExhausted() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        if (outbound == null || (outbound.isEmpty() && channel.config().isAutoRead())) {
            return;
        }
        long limitBytes = context.memory().buffers().totalBytes();
        if (channel.alloc() instanceof ByteBufAllocatorMetricProvider pool
                && pool.metric().usedDirectMemory() > limitBytes) {
            closeFor(
                    CloseReason.NO_MEMORY,
                    "has to wait while all %d bytes for network buffers are in use: %s"
                            .formatted(limitBytes, BufferMemory.REMEDY));
        }
    }

    /** Closes because of an internal error. */
    void fail(String what, Throwable cause) {
        LOG.error("closed the connection from {}: {}", peer(), what, cause);
        close(CloseReason.FAILED);
    }

    /** Closes without logging. */
    void close(CloseReason reason) {
        if (channel.isOpen()) {
            context.metrics().closed(reason).increment();
            channel.close();
        }
    }

    InetAddress peer() {
        return channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context.metrics().accepted.increment();
        admitted = context.connections().admit(this);
        if (!admitted) {
            closeFor(
                    CloseReason.TOO_MANY,
                    FileDescriptors.ofProcess()
                            .tooManyConnections(context.limits().maxConnections()));
            return;
        }
        LOG.debug("connection from {} opened", channel.remoteAddress());
        startedNanos = context.nanoTime().getAsLong();
        readingSinceNanos = startedNanos;
        lastByteNanos = startedNanos;
        lastSentNanos = startedNanos;
        scheduleCheck(checkEveryMs());
        if (isEnding()) {
            phase.end(this);
        }
        ctx.fireChannelActive();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        lastByteNanos = context.nanoTime().getAsLong();
        ctx.fireChannelReadComplete();
        if (protocol == Protocol.HTTP) {
            closeIfBuffersAreExhausted();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (admitted) {
            context.connections().remove(this);
            uncountUser();
            LOG.debug("connection from {} closed ({})", channel.remoteAddress(), protocol);
        }
        if (protocol != null) {
            context.metrics().open(protocol).decrement();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        failed(cause);
    }

    /**
     * A peer may reset its connection at any time, which is not logged; any other exception is an
     * internal error.
     */
    void failed(Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("connection from {}: {}", peer(), cause.toString());
            channel.close();
        } else {
            fail("internal error", cause);
        }
    }

    /** The time in which the broker did not read must not count as the client's silence. */
    void readingResumes() {
        readingSinceNanos = context.nanoTime().getAsLong();
        lastByteNanos = readingSinceNanos;
    }

    private long checkEveryMs() {
        ConnectionLimits limits = context.limits();
        long shortest =
                Math.min(limits.idleMs(), Math.min(limits.firstFrameMs(), limits.unreadMs()));
        return Math.max(1, shortest / 4);
    }

    private void scheduleCheck(long delayMs) {
        channel.eventLoop().schedule(this::check, delayMs, TimeUnit.MILLISECONDS);
    }

    private void check() {
        if (!channel.isOpen()) {
            return;
        }
        long now = context.nanoTime().getAsLong();
        boolean unsent = observeSending(now);
        ConnectionLimits limits = context.limits();
        long quietMs = elapsedMs(Math.max(lastByteNanos, lastSentNanos), now);
        if (unsent && !channel.isWritable() && elapsedMs(lastSentNanos, now) >= limits.unreadMs()) {
            closeFor(
                    CloseReason.NOT_READING,
                    "has read nothing for "
                            + elapsedMs(lastSentNanos, now)
                            + " ms while responses are pending (connection-stall-ms)");
        } else if (unsent
                && phase.holdsScarceMemory()
                && elapsedMs(lastSentNanos, now) >= UNREAD_UNDER_PRESSURE_MS) {
            closeFor(
                    CloseReason.NOT_READING,
                    "has read nothing for %d ms while the memory for unread responses is low (MLOG_HEAP)"
                            .formatted(elapsedMs(lastSentNanos, now)));
        } else if (phase.readsTooSlowly()) {
            closeFor(
                    CloseReason.NOT_READING,
                    "reads too slowly while the memory for unread responses is low (MLOG_HEAP)");
        } else if (owesRequest() && elapsedMs(readingSinceNanos, now) >= limits.firstFrameMs()) {
            closeFor(
                    CloseReason.NO_REQUEST,
                    "did not send a complete request within "
                            + elapsedMs(readingSinceNanos, now)
                            + " ms");
        } else if (phase.owesLogin() && elapsedMs(startedNanos, now) >= limits.firstFrameMs()) {
            closeFor(
                    CloseReason.NO_REQUEST,
                    "did not authenticate within " + elapsedMs(startedNanos, now) + " ms");
        } else if (quietMs >= phase.quietLimitMs(limits) && !phase.isWaiting()) {
            closeQuiet(quietMs);
        } else {
            scheduleCheck(checkEveryMs());
        }
    }

    private boolean owesRequest() {
        return !asked && !phase.isWaiting() && !phase.isWellIntoRequest();
    }

    private void closeQuiet(long quietMs) {
        if (phase.isInsideRequest()) {
            closeFor(
                    CloseReason.HALF_REQUEST,
                    "sent part of a request and then nothing for " + quietMs + " ms");
        } else {
            LOG.debug("closed the connection from {} after {} ms of inactivity", peer(), quietMs);
            close(CloseReason.IDLE);
        }
    }

    /** Notes whether bytes were sent since the last check; returns whether some still wait. */
    private boolean observeSending(long now) {
        long progress = sendingProgress();
        if (progress != lastProgress) {
            lastProgress = progress;
            lastSentNanos = now;
        }
        return progress != NOTHING_TO_SEND;
    }

    /** A number that changes whenever bytes are sent. */
    private long sendingProgress() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        if (outbound == null || outbound.isEmpty()) {
            return NOTHING_TO_SEND;
        }
        return 1
                + System.identityHashCode(outbound.current())
                + outbound.currentProgress() * 31
                + outbound.totalPendingWriteBytes() * 961;
    }

    private static long elapsedMs(long fromNanos, long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - fromNanos);
    }
}
