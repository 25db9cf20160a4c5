package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.Frame;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one node, with any number of unanswered requests: replies are matched by request
 * id, in any order. Owned by its event loop.
 *
 * <p>Every request ends exactly once: with its reply, with the end of the connection, or at its
 * timeout (a later reply is dropped). It does not reconnect and does not retry.
 */
final class RpcConnection extends SimpleChannelInboundHandler<byte[]> {
    /** The system takes connections also for a process that cannot accept them. */
    private static final String SILENT =
            " and has never responded on this connection: if it is a broker, check its log to see whether it is hung or out of file descriptors";

    private static final String QUOTA_REMEDY =
            "send less, or raise the quota (see mlog quota list)";

    private final HostPort address;
    private final Channel channel;
    private final int maxInFlight;
    private final int maxFrameBytes;
    private final LongSupplier clock;
    private final Consumer<String> notices;
    private final Map<Long, Call> calls = new HashMap<>();
    private long nextId = 1;
    private long lastUsedNanos;
    private String end = "the connection was closed";
    private boolean answered;

    /** The end of the last pause that the broker has reported. */
    private OptionalLong throttledUntilNanos = OptionalLong.empty();

    private boolean noticedThrottling;

    /** Set if a response has exceeded the frame limit or the heap. */
    private @Nullable Throwable responseTooLarge;

    private OptionalLong loginDueNanos = OptionalLong.empty();
    private boolean loggedIn;

    /** Why the requests of this connection fail without a retry. */
    private Optional<MlogException> refusal = Optional.empty();

    RpcConnection(
            HostPort address,
            Channel channel,
            int maxInFlight,
            int maxFrameBytes,
            LongSupplier clock,
            Consumer<String> notices) {
        this.notices = notices;
        this.address = address;
        this.channel = channel;
        this.maxInFlight = maxInFlight;
        this.maxFrameBytes = maxFrameBytes;
        this.clock = clock;
        this.lastUsedNanos = clock.getAsLong();
    }

    private record Call(CompletableFuture<RpcResponse> reply, ScheduledFuture<?> timer) {}

    HostPort address() {
        return address;
    }

    boolean isOpen() {
        return channel.isActive();
    }

    boolean isIdle() {
        return calls.isEmpty();
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    /** Whether the login has to be repeated before the next request. */
    boolean isLoginDue() {
        return loginDueNanos.isPresent() && clock.getAsLong() - loginDueNanos.getAsLong() >= 0;
    }

    /** A login has succeeded; the next is due at that time, if ever. */
    void loggedIn(OptionalLong dueNanos) {
        loggedIn = true;
        loginDueNanos = dueNanos;
    }

    /** The end of the handshake of a connection with TLS; fails like {@link #call}. */
    CompletableFuture<Boolean> handshake() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        channel.pipeline()
                .get(SslHandler.class)
                .handshakeFuture()
                .addListener(ended -> {
                    if (ended.isSuccess()) {
                        done.complete(true);
                    } else {
                        done.completeExceptionally(lost(ended.cause()));
                    }
                });
        return done;
    }

    /**
     * Calls a supplier that blocks on a thread of its own. The result completes on the event loop,
     * at the latest when the connection ends.
     */
    CompletableFuture<String> awaitSecret(Supplier<String> supplier) {
        Promise<String> supplied = channel.eventLoop().newPromise();
        ChannelFutureListener onClose = closed -> supplied.tryFailure(ended(end));
        channel.closeFuture().addListener(onClose);
        CompletableFuture<String> secret = new CompletableFuture<>();
        supplied.addListener(done -> {
            channel.closeFuture().removeListener(onClose);
            if (done.isSuccess()) {
                secret.complete(supplied.getNow());
            } else {
                secret.completeExceptionally(done.cause());
            }
        });
        Runnable supply =
                () -> {
                    try {
                        supplied.trySuccess(supplier.get());
                    } catch (RuntimeException e) {
                        supplied.tryFailure(e);
                    }
                };
        Thread thread = new Thread(supply, "mlog-token");
        thread.setDaemon(true);
        thread.start();
        return secret;
    }

    /**
     * Sends a request and waits for its reply, at most {@code timeoutMs}.
     *
     * @return the reply, an {@link ErrorResponse} included; fails with {@link
     *     AttemptFailedException}, or with {@link MlogException} when the request cannot be sent at
     *     all
     */
    CompletableFuture<RpcResponse> call(RpcRequest<?> request, long timeoutMs) {
        assert channel.eventLoop().inEventLoop();
        if (calls.size() >= maxInFlight && !(request instanceof Authenticate.Request)) {
            return CompletableFuture.failedFuture(
                    new AttemptFailedException(
                            "too many requests to "
                                    + address
                                    + " are in flight (maxInFlight is "
                                    + maxInFlight
                                    + ")",
                            false));
        }
        long id = nextId++;
        ByteBuf frame;
        try {
            frame = frame(id, request);
        } catch (MlogException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<RpcResponse> reply = new CompletableFuture<>();
        calls.put(
                id,
                new Call(
                        reply,
                        channel.eventLoop()
                                .schedule(
                                        () -> expire(id, request.type(), timeoutMs),
                                        timeoutMs,
                                        TimeUnit.MILLISECONDS)));
        lastUsedNanos = clock.getAsLong();
        channel.writeAndFlush(frame)
                .addListener(written -> {
                    if (!written.isSuccess()) {
                        fail(id, lost(written.cause()));
                    }
                });
        return reply;
    }

    /**
     * Sends a request that has no reply.
     *
     * @return completes when the request was given to the network; fails like {@link #call}
     */
    CompletableFuture<Boolean> tell(RpcRequest<?> request) {
        assert channel.eventLoop().inEventLoop();
        CompletableFuture<Boolean> told = new CompletableFuture<>();
        lastUsedNanos = clock.getAsLong();
        try {
            channel.writeAndFlush(frame(nextId++, request))
                    .addListener(written -> {
                        if (written.isSuccess()) {
                            told.complete(true);
                        } else {
                            told.completeExceptionally(lost(written.cause()));
                        }
                    });
        } catch (MlogException e) {
            told.completeExceptionally(e);
        }
        return told;
    }

    void close(String why) {
        assert channel.eventLoop().inEventLoop();
        end = why;
        channel.close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, byte[] payload) {
        answered = true;
        ResponseCodec.Decoded decoded = ResponseCodec.decode(payload);
        if (decoded.id().isEmpty()) {
            close(address + " could not parse a request: " + decoded.response());
            return;
        }
        if (loggedIn
                && decoded.response() instanceof ErrorResponse error
                && error.code() == ErrorCode.SASL_AUTHENTICATION_FAILED) {
            // The login has ended on the way; that of the next connection tells whether for good.
            close(error.message());
            fail(decoded.id().getAsLong(), new AttemptFailedException(error.message(), false));
            return;
        }
        if (decoded.throttleMs() > 0) {
            noteThrottling(decoded.throttleMs());
        }
        Call call = calls.remove(decoded.id().getAsLong());
        if (call != null) {
            call.timer().cancel(false);
            lastUsedNanos = clock.getAsLong();
            call.reply().complete(explained(decoded.response()));
        }
    }

    /** The client sends only valid types, so a broker that rejects one is too old for it. */
    private RpcResponse explained(RpcResponse response) {
        return response instanceof ErrorResponse error && error.code() == ErrorCode.UNKNOWN_TYPE
                ? ErrorResponse.of(
                        error.code(),
                        "the broker at %s runs an older release of mlog, which does not support this request (%s): upgrade the brokers, or use the command or client of their release"
                                .formatted(address, error.message().split(":", 2)[0]))
                : response;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        Map<Long, Call> lost = new HashMap<>(calls);
        calls.clear();
        for (Call call : lost.values()) {
            call.timer().cancel(false);
            call.reply().completeExceptionally(ended(end));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        noteRefusal(cause);
        if (cause instanceof ResponseFrames.Rejected rejected) {
            refusal = Optional.of(rejected.reason);
        }
        String why = String.valueOf(cause.getMessage());
        if (cause instanceof TooLongFrameException) {
            responseTooLarge = new BufferOverflowException();
        } else if (cause instanceof OutOfMemoryError) {
            responseTooLarge = cause;
            why =
                    "a response does not fit into this client's memory (%s): raise its heap of %s MiB with -Xmx, or with MLOG_HEAP for an mlog command"
                            .formatted(why, Runtime.getRuntime().maxMemory() >> 20);
        }
        close(why);
    }

    /** In TLS 1.3 a client's certificate is refused after the client has finished its handshake. */
    private void noteRefusal(Throwable cause) {
        if (!answered && refusal.isEmpty()) {
            refusal = TlsFailure.of(address, cause);
        }
    }

    /** A pause causes a notice if it can make a query leave out this broker. */
    private void noteThrottling(int pauseMs) {
        throttledUntilNanos =
                OptionalLong.of(clock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pauseMs));
        if (pauseMs >= ClusterQueries.NODE_MS && !noticedThrottling) {
            noticedThrottling = true;
            ClusterCaller.notice(
                    notices,
                    "this client exceeds a quota, and is throttled by %s for %s ms: %s"
                            .formatted(address, pauseMs, QUOTA_REMEDY));
        }
    }

    private void expire(long id, String type, long timeoutMs) {
        // A broker that stays silent for long after the pause has another problem.
        long halfwayNanos = clock.getAsLong() - TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 2;
        if (throttledUntilNanos.stream().anyMatch(until -> until - halfwayNanos > 0)) {
            fail(
                    id,
                    AttemptFailedException.throttled(
                            "this client exceeds a quota, and is throttled by %s, so %s timed out after %s ms: %s"
                                    .formatted(address, type, timeoutMs, QUOTA_REMEDY)));
            return;
        }
        fail(
                id,
                new AttemptFailedException(
                        address
                                + " did not respond to "
                                + type
                                + " within "
                                + timeoutMs
                                + " ms"
                                + (answered ? "" : SILENT),
                        true));
    }

    private void fail(long id, RuntimeException failure) {
        Call call = calls.remove(id);
        if (call != null) {
            call.timer().cancel(false);
            call.reply().completeExceptionally(failure);
        }
    }

    private RuntimeException lost(Throwable cause) {
        noteRefusal(cause);
        return ended(Objects.requireNonNullElse(cause.getMessage(), end));
    }

    private RuntimeException ended(String why) {
        return refusal.isPresent()
                ? refusal.get()
                : new AttemptFailedException(
                        "the connection to " + address + " ended: " + why, true, responseTooLarge);
    }

    private ByteBuf frame(long id, RpcRequest<?> request) {
        ByteBuf frame = channel.alloc().buffer();
        try (ByteBufOutputStream out = new ByteBufOutputStream(frame)) {
            frame.writeZero(Frame.LENGTH_BYTES);
            RequestCodec.encode(id, request, out);
        } catch (IOException e) {
            frame.release();
            throw new IllegalStateException("writing to memory cannot fail", e);
        }
        int length = frame.readableBytes() - Frame.LENGTH_BYTES;
        if (length > maxFrameBytes) {
            frame.release();
            throw new MlogException(
                    ErrorCode.RECORD_LIST_TOO_LARGE,
                    "the %s request of %s bytes exceeds the maximum frame size of %s bytes: send less data per request"
                            .formatted(request.type(), length, maxFrameBytes));
        }
        return frame.setInt(frame.readerIndex(), length);
    }
}
