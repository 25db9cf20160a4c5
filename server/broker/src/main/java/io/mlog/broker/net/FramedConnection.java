package io.mlog.broker.net;

import io.mlog.broker.clients.ClientTable;
import io.mlog.broker.net.frames.BadFrameException;
import io.mlog.broker.net.frames.FrameAssembler;
import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.broker.net.frames.FrameReceiveBuffers;
import io.mlog.broker.security.ConnectionLogin;
import io.mlog.broker.security.Quotas;
import io.mlog.services.memory.BufferMemory;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.runtime.WakeUps;
import io.mlog.services.security.ClientActivity;
import io.mlog.services.security.Login;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A connection with a framed protocol, JSON or Kafka. It splits the input into frames, passes
 * requests to the session on the event loop that read them, and sends many responses per system
 * call. Owner: the connection's event loop; only {@link #replyReady} and {@link #execute} may be
 * called from other threads.
 *
 * <p>Reading pauses while the session accepts no more requests or too many responses are unsent, so
 * a peer that does not read cannot exhaust the broker's memory. {@link Connection} closes the
 * connection if the peer never reads.
 */
final class FramedConnection extends ChannelInboundHandlerAdapter implements Connection.Phase {
    /** Once this many bytes have arrived, a slow first request counts as large, not as missing. */
    private static final int LARGE_REQUEST_BYTES = 64 * 1024;

    /**
     * Requests up to this size share their wake-ups with the event loop's other ready requests. The
     * flush of a larger one begins at once, so that the disk works while the next one is read.
     */
    private static final int SMALL_REQUEST_BYTES = 8 * 1024;

    private final Connection connection;
    private final Channel channel;
    private final LoopTasks eventLoop;
    private final int largestFrameBytes;
    private final FrameAssembler frames;
    private final ReplyWriter replies;
    private final ProtocolSession session;
    private final ConnectionLogin login;
    private final ClientTable.Connection activity;
    private final Quotas.ConnectionThrottle throttle;
    private final AtomicBoolean sendScheduled = new AtomicBoolean();

    /** True while requests are being processed. Their responses are sent together afterwards. */
    private boolean batching;

    private boolean processing;
    private boolean closing;
    private boolean closed;
    private boolean wakeScheduled;

    private FramedConnection(
            Connection connection, FrameReceiveBuffers receiveBuffers, Protocol protocol) {
        this.connection = connection;
        this.channel = connection.channel();
        this.eventLoop = new LoopTasks(channel.eventLoop());
        ListenerContext context = connection.context();
        this.largestFrameBytes =
                Math.min(
                        context.limits().maxFrameBytes(),
                        context.memory().buffers().largestBytes());
        this.frames =
                new FrameAssembler(
                        channel.alloc(),
                        context.budget(),
                        largestFrameBytes,
                        true,
                        this::scheduleSend);
        this.replies =
                new ReplyWriter(
                        channel, context.metrics().bytesOut, context.memory(), this::scheduleSend);
        this.login = context.security().login(Peers.of(channel));
        this.throttle = context.security().throttle(login);
        this.activity =
                context.security()
                        .clients()
                        .connection(login::caller, Addresses.of(channel.remoteAddress()).host());
        this.session =
                protocol == Protocol.KAFKA
                        ? new KafkaSession(this, context)
                        : new JsonSession(this, context);
        receiveBuffers.preferFramesOf(frames);
        channel.closeFuture()
                .addListener(_ -> {
                    dropInput();
                    login.close();
                    activity.close();
                });
    }

    /**
     * Releases the buffered input as soon as the channel closes. When a peer closes, epoll reads
     * all its remaining bytes even if reading is paused. Thousands of connections can do so before
     * the first of them gets {@link #channelInactive}.
     */
    private void dropInput() {
        if (!processing) {
            frames.close();
        }
    }

    static FramedConnection forProtocol(
            Protocol protocol, Connection connection, FrameReceiveBuffers receiveBuffers) {
        return new FramedConnection(connection, receiveBuffers, protocol);
    }

    Channel channel() {
        return channel;
    }

    String listener() {
        return Peers.listener(channel);
    }

    Login login() {
        return login;
    }

    String principal() {
        return login.caller().principal();
    }

    ClientActivity activity() {
        return activity;
    }

    Throttle throttle() {
        return throttle;
    }

    ReplyWriter replies() {
        return replies;
    }

    /** Whether the listener is closing. */
    boolean isEnding() {
        return connection.isEnding();
    }

    /** Whether nothing more is to be written. */
    boolean isClosing() {
        return closing || closed;
    }

    /**
     * Signals that a response can be written. May be called from any thread. While the event loop
     * is processing requests, the response is written immediately and sent with the other responses
     * of that read. Otherwise one task writes all responses that are ready.
     */
    void replyReady() {
        if (channel.eventLoop().inEventLoop() && batching && !closed) {
            session.writeReady();
        } else {
            scheduleSend();
        }
    }

    /**
     * Runs the task once on the event loop, immediately if the caller is on the event loop. If the
     * loop has stopped, the task runs on the calling thread. May be called from any thread.
     */
    void execute(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
            return;
        }
        WakeUps.handOff(eventLoop, task);
    }

    /** Runs a task after the tasks that are already queued on the event loop. */
    void executeLater(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException stopped) {
            // The event loop has stopped, so the connection is closed.
        }
    }

    private void scheduleSend() {
        if (sendScheduled.compareAndSet(false, true)) {
            WakeUps.handOff(eventLoop, this::send);
        }
    }

    /** Closes once everything written so far is sent. */
    void closeAfterReplies() {
        if (!closing) {
            closing = true;
            channel.config().setAutoRead(false);
            replies.flush();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Logs a client's error, at most once a minute. Does not close the connection. */
    void report(CloseReason reason, String what) {
        connection.report(reason, what);
    }

    /** Logs an error that is also returned to the client, at most once a minute. */
    void logClientError(String what) {
        connection.context().complain(connection.peer(), what);
    }

    /** Closes at once, even in the middle of a reply, because of an internal error. */
    void fail(String what, Throwable cause) {
        connection.fail(what, cause);
    }

    /** Also true while reading is paused: an unread request may wait, so the client is not idle. */
    @Override
    public boolean isWaiting() {
        boolean readingPaused =
                !channel.config().isAutoRead() && !closing && !connection.isEnding();
        return readingPaused || session.isWaiting();
    }

    @Override
    public boolean holdsScarceMemory() {
        return replies.mustDrainFirst();
    }

    @Override
    public boolean owesLogin() {
        return login.isStranger() && connection.context().gate().isOpen();
    }

    @Override
    public boolean isInsideRequest() {
        return frames.isInsideFrame();
    }

    @Override
    public boolean isWellIntoRequest() {
        return frames.unfinishedBytes() >= LARGE_REQUEST_BYTES;
    }

    @Override
    public void resume() {
        scheduleSend();
    }

    @Override
    public void end(Connection ending) {
        channel.config().setAutoRead(false);
        closeIfDrained();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        batching = true;
        frames.feed((ByteBuf) message);
        processRequests();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        batching = false;
        flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            scheduleSend();
        }
    }

    /**
     * Forwards the exception to {@link Connection}. Netty passes a handler's own exception only to
     * later handlers, and {@link Connection} is an earlier one.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        connection.failed(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        drop();
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        drop();
    }

    private void drop() {
        if (!closed) {
            closed = true;
            session.closed();
            frames.close();
            replies.close();
        }
    }

    /**
     * Writes the ready responses, then processes the requests that had to wait for that. Never runs
     * during a read.
     */
    private void send() {
        sendScheduled.set(false);
        // After the event loops have stopped, all connections are closed and no response is due.
        if (closed || !channel.eventLoop().inEventLoop()) {
            session.closed();
            return;
        }
        batching = true;
        try {
            session.writeReady();
            processRequests();
        } catch (RuntimeException e) {
            connection.failed(e);
        } finally {
            batching = false;
        }
        flush();
    }

    /**
     * A large JSON response waits for memory before it is built. The size of a Kafka response is
     * known only afterwards, so closing the connection is the only way to bound their sum.
     */
    private void flush() {
        replies.flush();
        if (replies.exceedsHardLimit() && session instanceof KafkaSession) {
            connection.closeFor(
                    CloseReason.NOT_READING,
                    "has unread responses while the memory for unread responses is exhausted (MLOG_HEAP)");
        }
        connection.closeIfBuffersAreExhausted();
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (!closed && (connection.isEnding() || login.hasFailed()) && !session.isWaiting()) {
            closeAfterReplies();
        }
    }

    /** Processes requests while complete frames are available and the session accepts more. */
    private void processRequests() {
        if (processing || closed) {
            return;
        }
        processing = true;
        boolean needsMoreBytes = false;
        try {
            while (mayProcessRequest()) {
                String principal = principal();
                if (connection.countFor(principal).isPresent()) {
                    closeAfterReplies();
                    break;
                }
                frames.sentBy(principal);
                frames.limit(maxFrameBytes());
                ByteBuffer request = frames.next();
                if (request == null) {
                    needsMoreBytes = !frames.waitsForMemory();
                    if (!needsMoreBytes) {
                        wakeAfter(FrameBudget.RETRY_MS);
                    }
                    break;
                }
                connection.asked();
                if (request.remaining() <= SMALL_REQUEST_BYTES) {
                    WakeUps.afterReadyWork(channel.eventLoop());
                }
                if (frames.oversizedLength() != 0) {
                    session.reject(request, oversizedMessage(frames.oversizedLength()));
                } else if (!session.request(request)) {
                    frames.putBack(request.remaining());
                    wakeAfter(FrameBudget.RETRY_MS);
                    break;
                }
                replies.flushIfLarge();
            }
        } catch (BadFrameException e) {
            report(CloseReason.BAD_FRAME, e.reason());
            closeAfterReplies();
        } finally {
            processing = false;
        }
        if (!closed) {
            if (needsMoreBytes && !channel.config().isAutoRead()) {
                connection.readingResumes();
            }
            channel.config().setAutoRead(needsMoreBytes);
        }
    }

    private int maxFrameBytes() {
        return login.isStranger()
                ? Math.min(largestFrameBytes, login.maxRequestBytes())
                : largestFrameBytes;
    }

    private String oversizedMessage(int bytes) {
        if (login.isStranger()) {
            return "the request has %d bytes, but the limit before authentication is %d: %s"
                    .formatted(bytes, maxFrameBytes(), login.refusal("long request").orElse(""));
        }
        if (bytes <= connection.context().limits().maxFrameBytes()) {
            return "the request has %d bytes, but this broker has memory for at most %d: send smaller requests, or %s"
                    .formatted(bytes, largestFrameBytes, BufferMemory.REMEDY);
        }
        return "the request has "
                + bytes
                + " bytes, but max-frame-bytes is "
                + connection.context().limits().maxFrameBytes();
    }

    private boolean mayProcessRequest() {
        return !closed
                && !closing
                && !connection.isEnding()
                && channel.isWritable()
                && !replies.mustDrainFirst()
                && session.takesMore()
                && login.takesMore()
                && !pausesForQuota();
    }

    /** Whether a quota throttles the connection. If so, schedules the end of the pause. */
    private boolean pausesForQuota() {
        int pauseMs = throttle.pauseMs();
        if (pauseMs > 0) {
            activity.throttled();
            wakeAfter(pauseMs);
        }
        return pauseMs > 0;
    }

    private void wakeAfter(int pauseMs) {
        if (!wakeScheduled) {
            wakeScheduled = true;
            channel.eventLoop()
                    .schedule(
                            () -> {
                                wakeScheduled = false;
                                scheduleSend();
                            },
                            pauseMs,
                            TimeUnit.MILLISECONDS);
        }
    }
}
