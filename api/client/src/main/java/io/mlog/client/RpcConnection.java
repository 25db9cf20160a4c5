package io.mlog.client;

import io.mlog.client.net.BrokerConnection;
import io.mlog.client.net.Connector;
import io.mlog.client.net.Failure;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.ClientCodec;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.Frame;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The JSON RPC on a {@link BrokerConnection}: encodes requests, matches responses by their ID, and
 * explains failures to the application. Owned by its event loop.
 */
final class RpcConnection implements BrokerConnection.Protocol<RpcResponse> {
    /** The system takes connections also for a process that cannot accept them. */
    private static final String SILENT =
            " and has never responded on this connection: if it is a broker, check its log to see whether it is hung or out of file descriptors";

    private static final String QUOTA_REMEDY =
            "send less, or raise the quota (see mlog quota list)";

    private final BrokerConnection<RpcResponse> connection;
    private final ClientCodec codec = new ClientCodec();
    private final EventLoop loop;
    private final HostPort address;
    private final ConnectionConfig config;
    private final LongSupplier clock;
    private final IntConsumer beforeResponse;
    private final Consumer<RpcConnection> whenEnded;
    private boolean answered;

    /** The end of the last pause that the broker has reported. */
    private OptionalLong throttledUntilNanos = OptionalLong.empty();

    private boolean noticedThrottling;
    private OptionalLong loginDueNanos = OptionalLong.empty();
    private boolean loggedIn;

    RpcConnection(
            Connector connector,
            HostPort address,
            ConnectionConfig config,
            LongSupplier clock,
            IntConsumer beforeResponse,
            Consumer<RpcConnection> whenEnded) {
        this.loop = connector.loop();
        this.address = address;
        this.config = config;
        this.clock = clock;
        this.beforeResponse = beforeResponse;
        this.whenEnded = whenEnded;
        this.connection =
                new BrokerConnection<>(
                        connector,
                        address,
                        this,
                        BrokerConnection.Order.BY_ID,
                        config.idleTimeout().toMillis());
    }

    /**
     * Sends a request and waits for its reply, at most {@code timeoutMs}.
     *
     * @return the reply, an {@link ErrorResponse} included; fails with {@link
     *     AttemptFailedException}, or with {@link MlogException} when the request cannot be sent at
     *     all, or TLS or the login is rejected
     */
    CompletableFuture<RpcResponse> call(RpcRequest<?> request, long timeoutMs) {
        if (connection.pendingRequests() >= config.maxInFlight()) {
            return CompletableFuture.failedFuture(
                    new AttemptFailedException(
                            "too many requests to %s are in flight (maxInFlight is %s)"
                                    .formatted(address, config.maxInFlight()),
                            false));
        }
        return send(new Call(request, timeoutMs, true));
    }

    /**
     * Sends a request that has no reply.
     *
     * @return completes when the request was given to the network; fails like {@link #call}
     */
    CompletableFuture<Boolean> tell(RpcRequest<?> request) {
        return send(new Call(request, Long.MAX_VALUE, false)).thenApply(_ -> true);
    }

    private CompletableFuture<RpcResponse> send(Call call) {
        if (loginDueNanos.isPresent() && clock.getAsLong() - loginDueNanos.getAsLong() >= 0) {
            connection.authenticateAgain();
        }
        connection.send(call, call.timeoutMs);
        return call.reply;
    }

    /** As {@link #call}, for a step of the login. */
    CompletableFuture<RpcResponse> callFirst(RpcRequest<?> request, long timeoutMs) {
        Call call = new Call(request, timeoutMs, true);
        connection.sendFirst(call, timeoutMs);
        return call.reply;
    }

    HostPort address() {
        return address;
    }

    boolean isOpen() {
        return connection.isOpen();
    }

    boolean isIdle() {
        return connection.pendingRequests() == 0;
    }

    long lastUsedNanos() {
        return connection.lastByteNanos();
    }

    void close(String why) {
        connection.close(Failure.of(Failure.Kind.CLOSED, why));
    }

    @Override
    public Optional<SslHandler> tls(Channel channel) {
        return config.tls().map(tls -> tls.handler(address, config.connectTimeout()));
    }

    @Override
    public ChannelHandler responses(Channel channel) {
        return new ResponseFrames(config.maxFrameBytes(), beforeResponse, this::received);
    }

    @Override
    public CompletableFuture<?> authenticate() {
        // A quota may keep the broker from reading for longer than it takes to connect.
        Duration timeout = loggedIn ? config.requestTimeout() : config.connectTimeout();
        return config.login().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : new LoginExchange(this, config.login().get(), timeout, clock).run();
    }

    /** A login has succeeded; the next is due at that time, if ever. */
    void loggedIn(OptionalLong dueNanos) {
        loggedIn = true;
        loginDueNanos = dueNanos;
    }

    /** Calls a supplier that blocks on a thread of its own, and completes on the event loop. */
    CompletableFuture<String> awaitSecret(Supplier<String> supplier) {
        return CompletableFuture.supplyAsync(
                        supplier, Thread.ofPlatform().name("mlog-token").daemon()::start)
                .whenCompleteAsync((_, _) -> {}, loop);
    }

    @Override
    public void ended() {
        whenEnded.accept(this);
    }

    private void received(byte[] payload) {
        answered = true;
        ResponseCodec.Decoded decoded = codec.decode(payload);
        if (decoded.id().isEmpty()) {
            close(address + " could not parse a request: " + decoded.response());
            return;
        }
        if (decoded.throttleMs() > 0) {
            noteThrottling(decoded.throttleMs());
        }
        connection.received(decoded.id().getAsLong(), explained(decoded.response()));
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

    /** A pause causes a notice if it can make a query leave out this broker. */
    private void noteThrottling(int pauseMs) {
        throttledUntilNanos =
                OptionalLong.of(clock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pauseMs));
        if (pauseMs >= ClusterQueries.NODE_MS && !noticedThrottling) {
            noticedThrottling = true;
            ClusterCaller.notice(
                    config.notices(),
                    "this client exceeds a quota, and is throttled by %s for %s ms: %s"
                            .formatted(address, pauseMs, QUOTA_REMEDY));
        }
    }

    private Throwable explained(Failure failure, boolean written) {
        Throwable cause = failure.cause();
        if (failure.kind() == Failure.Kind.UNREACHABLE) {
            return new AttemptFailedException(
                    "cannot connect to %s (%s)".formatted(address, reason(cause)), false);
        }
        if (failure.kind() == Failure.Kind.REJECTED && !written && cause != null) {
            // Whatever became of the login, the requests that waited for it were not sent.
            return cause instanceof AttemptFailedException
                    ? new AttemptFailedException(failure.reason(), false)
                    : cause;
        }
        if (cause instanceof ResponseFrames.Rejected rejected) {
            return rejected.reason;
        }
        // In TLS 1.3 a client's certificate is refused after the client has finished its handshake.
        Optional<MlogException> refusal =
                answered || cause == null ? Optional.empty() : TlsFailure.of(address, cause);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        String why =
                cause instanceof ClosedChannelException
                        ? "the connection was closed"
                        : failure.reason();
        Throwable responseTooLarge = null;
        if (cause instanceof TooLongFrameException) {
            responseTooLarge = new BufferOverflowException();
        } else if (cause instanceof OutOfMemoryError) {
            responseTooLarge = cause;
            why =
                    "a response does not fit into this client's memory (%s): raise its heap of %s MiB with -Xmx, or with MLOG_HEAP for an mlog command"
                            .formatted(why, Runtime.getRuntime().maxMemory() >> 20);
        }
        return new AttemptFailedException(
                "the connection to " + address + " ended: " + why, written, responseTooLarge);
    }

    /**
     * When no socket could be made, such as for want of file descriptors, only the innermost says
     * why.
     */
    private static String reason(@Nullable Throwable failure) {
        Throwable cause = Objects.requireNonNull(failure);
        while (failure instanceof ChannelException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }

    private AttemptFailedException timedOut(String type, long timeoutMs) {
        // A broker that stays silent for long after the pause has another problem.
        long halfwayNanos = clock.getAsLong() - TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 2;
        if (throttledUntilNanos.stream().anyMatch(until -> until - halfwayNanos > 0)) {
            return AttemptFailedException.throttled(
                    "this client exceeds a quota, and is throttled by %s, so %s timed out after %s ms: %s"
                            .formatted(address, type, timeoutMs, QUOTA_REMEDY));
        }
        return new AttemptFailedException(
                "%s did not respond to %s within %s ms%s"
                        .formatted(address, type, timeoutMs, answered ? "" : SILENT),
                true);
    }

    private final class Call implements BrokerConnection.Request<RpcResponse> {
        private final RpcRequest<?> request;
        private final long timeoutMs;
        private final boolean hasReply;
        private final CompletableFuture<RpcResponse> reply = new CompletableFuture<>();

        Call(RpcRequest<?> request, long timeoutMs, boolean hasReply) {
            this.request = request;
            this.timeoutMs = timeoutMs;
            this.hasReply = hasReply;
        }

        @Override
        public ByteBuf encode(long id, ByteBufAllocator allocator) {
            ByteBuf frame = allocator.buffer();
            try (ByteBufOutputStream out = new ByteBufOutputStream(frame)) {
                frame.writeZero(Frame.LENGTH_BYTES);
                codec.encode(id, request, out);
            } catch (IOException e) {
                frame.release();
                throw new IllegalStateException("writing to memory cannot fail", e);
            }
            int length = frame.readableBytes() - Frame.LENGTH_BYTES;
            if (length > config.maxFrameBytes()) {
                frame.release();
                throw new MlogException(
                        ErrorCode.RECORD_LIST_TOO_LARGE,
                        "the %s request of %s bytes exceeds the maximum frame size of %s bytes: send less data per request"
                                .formatted(request.type(), length, config.maxFrameBytes()));
            }
            return frame.setInt(frame.readerIndex(), length);
        }

        @Override
        public @Nullable Runnable whenWritten() {
            return hasReply ? null : () -> reply.complete(null);
        }

        @Override
        public void received(RpcResponse response) {
            if (loggedIn
                    && response instanceof ErrorResponse error
                    && error.code() == ErrorCode.SASL_AUTHENTICATION_FAILED) {
                // The login has ended on the way; that of the next connection tells whether for
                // good.
                close(error.message());
                reply.completeExceptionally(new AttemptFailedException(error.message(), false));
            } else {
                reply.complete(response);
            }
        }

        @Override
        public void failed(Failure failure, boolean written) {
            reply.completeExceptionally(
                    failure.kind() == Failure.Kind.SILENT
                            ? timedOut(request.type(), timeoutMs)
                            : explained(failure, written));
        }
    }
}
