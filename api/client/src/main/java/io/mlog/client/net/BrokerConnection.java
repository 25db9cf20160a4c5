package io.mlog.client.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.mlog.client.net.Failure.Kind;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a broker, with its pending requests. Owner: the event loop of its {@link
 * Connector}.
 *
 * <p>The first request opens it. Requests are queued until the TLS handshake and authentication are
 * complete. Each request ends exactly once, and never within the call that sends it. A connection
 * that has ended stays closed: reconnecting and retrying are left to its owner. All requests share
 * one timer, so a request that gets its response in time usually schedules none.
 *
 * @param <R> a response
 * @hidden For mlog's own modules.
 */
public final class BrokerConnection<R> {
    /** What differs between the protocols and their users. All calls are on the event loop. */
    public interface Protocol<R> {
        /** Returns the TLS handler of a new channel, or empty for plaintext. */
        Optional<SslHandler> tls(Channel channel);

        /** Whether to connect again after a failed handshake, which calls {@link #tls} again. */
        default boolean connectsAgainAfter(Throwable handshakeFailure) {
            return false;
        }

        /** Returns the handler that passes each response to one of the methods {@code received}. */
        ChannelHandler responses(Channel channel);

        /** Authenticates through {@link #sendFirst}. The future completes on the event loop. */
        CompletableFuture<?> authenticate();

        /** The connection has ended, and must get no further request. Its requests fail next. */
        void ended();
    }

    /** A request and its callbacks, which run on the event loop. */
    public interface Request<R> {
        /** Returns the complete frame. An exception fails this request as {@link Kind#REJECTED}. */
        ByteBuf encode(long id, ByteBufAllocator allocator);

        /** An exception ends the connection as {@link Kind#MALFORMED}, and fails this request. */
        void received(R response) throws IOException;

        /** There will be no response. The broker may have received a request that was written. */
        void failed(Failure failure, boolean written);

        /** For a request without a response, the action that ends it once it is written. */
        default @Nullable Runnable whenWritten() {
            return null;
        }
    }

    /** How responses arrive, which decides what a timeout means. */
    public enum Order {
        /**
         * In the order of the requests, so a timeout ends the connection. It counts from the last
         * received byte, so that a large response may take long on a slow network, and it includes
         * the time to connect.
         */
        SEQUENTIAL,

        /** In any order. A timeout counts from the write, and fails only its request. */
        BY_ID
    }

    private record Pending<R>(Request<R> request, long timeoutMs, long sinceNanos) {}

    private final Connector connector;
    private final HostPort address;
    private final Protocol<R> protocol;
    private final Order order;
    private final long idleNanos;
    private final ArrayDeque<Pending<R>> queued = new ArrayDeque<>();
    private final SequencedMap<Long, Pending<R>> written = new LinkedHashMap<>();

    private State state = State.NEW;
    private @Nullable Channel channel;
    private long lastId;
    private long lastByteNanos;
    private @Nullable Future<?> timer;
    private long timerNanos;

    /** The states follow in this order. READY can return to PREPARING, to authenticate again. */
    private enum State {
        NEW,
        PREPARING,
        READY,
        ENDED
    }

    /** The connection closes after {@code idleMs} without a request. */
    public BrokerConnection(
            Connector connector, HostPort address, Protocol<R> protocol, Order order, long idleMs) {
        this.connector = connector;
        this.address = address;
        this.protocol = protocol;
        this.order = order;
        this.idleNanos = Math.min(MILLISECONDS.toNanos(idleMs), Long.MAX_VALUE / 4);
        this.lastByteNanos = nowNanos();
    }

    /** Sends a request after the earlier ones. */
    public void send(Request<R> request, long timeoutMs) {
        assert connector.loop().inEventLoop();
        Pending<R> pending = new Pending<>(request, timeoutMs, nowNanos());
        if (state == State.READY) {
            write(pending).flush();
            return;
        }
        queued.add(pending);
        if (state == State.NEW) {
            state = State.PREPARING;
            connect();
        }
        if (order == Order.SEQUENTIAL) {
            checkBy(deadlineNanos(pending));
        }
    }

    /** Sends a step of {@link Protocol#authenticate}, ahead of the queued requests. */
    public void sendFirst(Request<R> request, long timeoutMs) {
        if (state != State.ENDED) {
            write(new Pending<>(request, timeoutMs, nowNanos())).flush();
        }
    }

    /** Authenticates again, on the same channel so that no request overtakes an earlier one. */
    public void authenticateAgain() {
        if (state == State.READY) {
            state = State.PREPARING;
            authenticate();
        }
    }

    /** Completes the oldest request. */
    public void received(R response) {
        if (written.isEmpty()) {
            close(Failure.of(Kind.MALFORMED, "received a response while no request is pending"));
        } else {
            received(written.firstEntry().getKey(), response);
        }
    }

    /** Completes the request with this ID, unless it has timed out. */
    public void received(long id, R response) {
        Pending<R> pending = state == State.ENDED ? null : written.remove(id);
        if (pending == null) {
            return;
        }
        lastByteNanos = nowNanos();
        boolean next = order == Order.SEQUENTIAL && !written.isEmpty();
        checkBy(next ? deadlineNanos(written.firstEntry().getValue()) : lastByteNanos + idleNanos);
        try {
            pending.request.received(response);
        } catch (IOException malformed) {
            written.putFirst(id, pending);
            close(Failure.of(Kind.MALFORMED, malformed));
        }
    }

    /** Closes the connection. Its requests fail after this call has returned. */
    public void close(Failure failure) {
        assert connector.loop().inEventLoop();
        if (state == State.ENDED) {
            return;
        }
        state = State.ENDED;
        if (timer != null) {
            timer.cancel(false);
        }
        closeChannel();
        if (pendingRequests() == 0) {
            // Otherwise the owner could still use this connection for a request that is due now.
            protocol.ended();
            return;
        }
        connector.execute(() -> {
            protocol.ended();
            List.copyOf(written.values()).forEach(each -> each.request.failed(failure, true));
            written.clear();
            for (Pending<R> each = queued.poll(); each != null; each = queued.poll()) {
                each.request.failed(failure, false);
            }
        });
    }

    /** Whether a new request could still get a response. */
    public boolean isOpen() {
        return state != State.ENDED && (channel == null || channel.isOpen());
    }

    /** The number of requests that have not ended. */
    public int pendingRequests() {
        return queued.size() + written.size();
    }

    /** When the last byte was received or, for a new connection, when it was created. */
    public long lastByteNanos() {
        return lastByteNanos;
    }

    private void connect() {
        connector.open(address, this::prepare, cause -> close(Failure.of(Kind.UNREACHABLE, cause)));
    }

    private void prepare(Channel opened) {
        if (state == State.ENDED) {
            opened.close();
            return;
        }
        channel = opened;
        try {
            Optional<SslHandler> tls = protocol.tls(opened);
            tls.ifPresent(opened.pipeline()::addLast);
            opened.pipeline().addLast(protocol.responses(opened), new Events(tls.isPresent()));
        } catch (RuntimeException e) {
            close(Failure.of(Kind.UNREACHABLE, e));
        }
    }

    private void closeChannel() {
        Channel current = channel;
        channel = null;
        if (current != null) {
            current.close();
        }
    }

    private void authenticate() {
        protocol.authenticate()
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        close(Failure.of(Kind.REJECTED, MlogException.causeOf(failure)));
                    } else if (state == State.PREPARING) {
                        ready();
                    }
                });
    }

    private void ready() {
        state = State.READY;
        while (state == State.READY && !queued.isEmpty()) {
            write(queued.remove());
        }
        if (channel != null) {
            channel.flush();
        }
    }

    /** Returns the channel, which the caller flushes. */
    private Channel write(Pending<R> unsent) {
        Channel to = Objects.requireNonNull(channel);
        Request<R> request = unsent.request;
        long id = ++lastId;
        ByteBuf frame;
        try {
            frame = request.encode(id, to.alloc());
        } catch (RuntimeException | OutOfMemoryError e) {
            connector.execute(() -> request.failed(Failure.of(Kind.REJECTED, e), false));
            checkBy(lastByteNanos + idleNanos);
            return to;
        }
        Pending<R> pending =
                order == Order.BY_ID
                        ? new Pending<>(request, unsent.timeoutMs, nowNanos())
                        : unsent;
        written.put(id, pending);
        checkBy(deadlineNanos(pending));
        Runnable whenWritten = request.whenWritten();
        if (whenWritten == null) {
            to.write(frame, to.voidPromise());
        } else {
            to.write(frame).addListener(result -> wrote(id, result.cause(), whenWritten));
        }
        return to;
    }

    private void wrote(long id, @Nullable Throwable failure, Runnable whenWritten) {
        if (failure != null) {
            close(Failure.of(Kind.CLOSED, failure));
        } else if (state != State.ENDED && written.remove(id) != null) {
            lastByteNanos = nowNanos();
            checkBy(lastByteNanos + idleNanos);
            connector.execute(whenWritten);
        }
    }

    private long deadlineNanos(Pending<R> pending) {
        boolean extended = order == Order.SEQUENTIAL && lastByteNanos - pending.sinceNanos > 0;
        return (extended ? lastByteNanos : pending.sinceNanos)
                + Math.min(MILLISECONDS.toNanos(pending.timeoutMs), Long.MAX_VALUE / 4);
    }

    private void checkBy(long deadlineNanos) {
        if (state == State.ENDED || (timer != null && deadlineNanos - timerNanos >= 0)) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timerNanos = deadlineNanos;
        // The added millisecond lets one check end many requests.
        long delayNanos = deadlineNanos - nowNanos() + MILLISECONDS.toNanos(1);
        timer = connector.loop().schedule(this::check, delayNanos, NANOSECONDS);
    }

    private void check() {
        timer = null;
        long nowNanos = nowNanos();
        if (pendingRequests() == 0) {
            if (nowNanos - lastByteNanos >= idleNanos) {
                close(Failure.of(Kind.CLOSED, "the idle timeout expired"));
            }
            checkBy(lastByteNanos + idleNanos);
        } else if (order == Order.SEQUENTIAL) {
            checkOldest(nowNanos);
        } else {
            checkEach(nowNanos);
        }
    }

    /** During authentication, the oldest request is a queued one. */
    private void checkOldest(long nowNanos) {
        Pending<R> oldest = queued.isEmpty() ? written.firstEntry().getValue() : queued.element();
        if (nowNanos - deadlineNanos(oldest) >= 0) {
            close(silence(oldest));
        } else {
            checkBy(deadlineNanos(oldest));
        }
    }

    private void checkEach(long nowNanos) {
        List<Pending<R>> expired = new ArrayList<>();
        long nextNanos = nowNanos + idleNanos;
        for (var all = written.values().iterator(); all.hasNext(); ) {
            Pending<R> pending = all.next();
            long deadlineNanos = deadlineNanos(pending);
            if (nowNanos - deadlineNanos >= 0) {
                all.remove();
                expired.add(pending);
            } else if (deadlineNanos - nextNanos < 0) {
                nextNanos = deadlineNanos;
            }
        }
        checkBy(nextNanos);
        expired.forEach(pending -> pending.request.failed(silence(pending), true));
    }

    private long nowNanos() {
        return connector.nanoTime().getAsLong();
    }

    private static Failure silence(Pending<?> pending) {
        return Failure.of(Kind.SILENT, "no response within " + pending.timeoutMs + " ms");
    }

    /** The last handler of a channel. It ignores a channel that the connection has given up. */
    private final class Events extends ChannelInboundHandlerAdapter {
        private final boolean encrypted;

        Events(boolean encrypted) {
            this.encrypted = encrypted;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (isCurrent(context) && !encrypted) {
                authenticate();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!isCurrent(context) || !(event instanceof SslHandshakeCompletionEvent handshake)) {
                return;
            }
            if (handshake.isSuccess()) {
                authenticate();
            } else if (protocol.connectsAgainAfter(handshake.cause())) {
                closeChannel();
                connect();
            } else {
                close(Failure.of(Kind.TLS, handshake.cause()));
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            lastByteNanos = nowNanos();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (isCurrent(context)) {
                close(Failure.of(Kind.CLOSED, cause));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (isCurrent(context)) {
                close(Failure.of(Kind.CLOSED, "the connection was closed"));
            }
        }

        private boolean isCurrent(ChannelHandlerContext context) {
            return context.channel().equals(channel);
        }
    }
}
