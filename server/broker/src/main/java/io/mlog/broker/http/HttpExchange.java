package io.mlog.broker.http;

import io.mlog.broker.net.Peers;
import io.mlog.broker.security.Peer;
import io.mlog.services.http.Http;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.HttpSender;
import io.mlog.services.http.RequestUri;
import io.mlog.services.memory.UserParts;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.metrics.RequestStats;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request, from its headers to the end of its response. Owned by the connection's event loop.
 *
 * <pre>
 * CHECKING ─► READING ─► CALLING ─► RESPONDING ─► RESPONDED
 *              ▲   ▼                    ▲
 *            RESERVING        an error in any earlier state
 * </pre>
 *
 * The socket is not read in CHECKING and RESERVING. After an early error the rest of the body is
 * discarded, because closing a socket with unread bytes can destroy the response.
 */
final class HttpExchange {
    /** A body must make progress within this time, and so must one that is being discarded. */
    static final long STALL_SECONDS = 10;

    static final long MAX_BODY_SECONDS = 60;

    /** The progress that a body must make in that time while other bodies wait for its memory. */
    private static final long MIN_CONTENDED_BYTES = STALL_SECONDS * (64 << 10);

    private static final List<String> PASSED_HEADERS =
            Stream.concat(
                            Stream.of("content-type", "accept", "last-event-id"),
                            Http.CONDITION_HEADERS.stream())
                    .toList();

    private enum State {
        CHECKING,
        RESERVING,
        READING,
        CALLING,
        RESPONDING,
        RESPONDED
    }

    private final ChannelHandlerContext context;
    private final HttpSite site;
    private final Router.Route route;
    private final HttpRequest request;
    private final Peer peer;
    private final RequestStats stats;
    private final Runnable changed;
    private final RequestBody body;
    private final ResponseWriter writer;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final long begunNanos = System.nanoTime();
    private State state = State.CHECKING;
    private HttpAccess.@Nullable Admitted admitted;
    private HttpRoutes.@Nullable Handler handler;
    private @Nullable RequestHead head;
    private @Nullable Future<?> timer;
    private boolean received;
    private boolean awaitsContinue;
    private boolean keepAlive;

    /**
     * @param changed called when {@link #pausesReading} or {@link #isDone} may have changed
     */
    HttpExchange(
            ChannelHandlerContext context,
            HttpSite site,
            HttpRequest request,
            RequestMetrics metrics,
            Runnable changed) {
        this.context = context;
        this.site = site;
        this.route = site.route(request.method().name(), request.uri(), request.headers());
        this.request = request;
        this.changed = changed;
        this.peer = Peers.of(context.channel());
        this.stats = metrics.of("http", route.api().label());
        this.body = new RequestBody(request, route.api().maxBodyBytes(), context.alloc());
        this.writer = new ResponseWriter(context, site, route, request);
        this.awaitsContinue = HttpUtil.is100ContinueExpected(request);
        this.keepAlive = HttpUtil.isKeepAlive(request);
    }

    void start() {
        if (request.decoderResult().isFailure()) {
            malformed(HttpFailure.ofHead(request.decoderResult().cause()));
            return;
        }
        try {
            head =
                    new RequestHead(
                            request.method().name(),
                            new RequestUri(route.uri()),
                            request.headers(),
                            peer);
        } catch (IllegalArgumentException e) {
            reject(400, "the URL cannot be decoded: " + e.getMessage());
            return;
        }
        if (route.isPage() && body.isTooLarge()) {
            rejectTooLarge();
            return;
        }
        await(
                CompletableFuture.completedFuture(head)
                        .thenCompose(it -> site.access().check(route.api(), it)),
                this::checked);
    }

    private void checked(HttpAccess.Verdict verdict) {
        switch (verdict) {
            case HttpAccess.Answered(Response response) -> respond(response);
            case HttpAccess.Admitted sender -> {
                Optional<String> tooMany =
                        Peers.countFor(context.channel(), sender.who().caller().principal());
                if (tooMany.isPresent()) {
                    keepAlive = false;
                    reject(503, tooMany.get());
                    return;
                }
                admitted = sender;
                handler = site.handler(route.api(), Objects.requireNonNull(head));
                handler.authorize(requestWith(ByteBuffer.allocate(0)))
                        .or(this::unsupportedBody)
                        .ifPresentOrElse(this::respond, this::read);
            }
        }
    }

    /** The error for a body that the handler cannot read, judged by the headers. */
    private Optional<Response> unsupportedBody() {
        HttpRoutes.Api api = route.api();
        String encoding = request.headers().get("content-encoding", "identity");
        if (!route.isPage() && !encoding.equalsIgnoreCase("identity")) {
            return Optional.of(
                    api.error(
                            415,
                            "the Content-Encoding '%s' is not supported: send the body uncompressed"
                                    .formatted(encoding)));
        }
        String type = request.headers().get("content-type", "").split(";", 2)[0].strip();
        if (api.bodyTypes().isEmpty()
                || body.isDeclaredEmpty()
                || type.isEmpty()
                || api.bodyTypes().contains(type.toLowerCase(Locale.ROOT))) {
            return Optional.empty();
        }
        return Optional.of(
                api.error(
                        415,
                        "the Content-Type '%s' is not supported: use %s (with curl, use --json instead of -d)"
                                .formatted(type, String.join(", ", api.bodyTypes()))));
    }

    /** Takes the next part of the body. The caller releases it. */
    void receive(HttpContent content) {
        body.add(content.content());
        received = content instanceof LastHttpContent;
        if (content.decoderResult().isFailure()) {
            malformed(HttpFailure.ofDecoding(content.decoderResult().cause()));
        }
        if (state == State.READING) {
            read();
        } else if (state == State.RESPONDED && received) {
            end();
        }
    }

    private void malformed(HttpFailure failure) {
        received = true;
        keepAlive = false;
        if (state.compareTo(State.CALLING) < 0) {
            reject(failure.status(), failure.message());
        }
    }

    private void read() {
        if (body.isTooLarge()) {
            rejectTooLarge();
        } else if (body.needsReservation()) {
            enter(State.RESERVING);
            await(
                    body.reserve(site.bodies(route.api()), bodyOwner(), received),
                    _ -> {
                        body.reserved();
                        read();
                    });
        } else if (received) {
            call();
        } else if (state != State.READING) {
            enter(State.READING);
            watchProgress(0);
            if (awaitsContinue) {
                awaitsContinue = false;
                writer.sendContinue();
            }
        }
    }

    private String bodyOwner() {
        String principal = Objects.requireNonNull(admitted).who().caller().principal();
        return UserParts.isUser(principal) ? principal : peer.host();
    }

    private void rejectTooLarge() {
        reject(
                413,
                "the request body exceeds the limit of %d bytes: send less data per request"
                        .formatted(route.api().maxBodyBytes()));
    }

    private void watchProgress(long elapsedSeconds) {
        long before = body.receivedBytes();
        afterStallTime(() -> {
            long minBytes =
                    body.isReserved() && site.bodies(route.api()).hasWaiting()
                            ? MIN_CONTENDED_BYTES
                            : 1;
            if (body.receivedBytes() - before >= minBytes
                    && elapsedSeconds + STALL_SECONDS < MAX_BODY_SECONDS) {
                watchProgress(elapsedSeconds + STALL_SECONDS);
                return;
            }
            received = true;
            keepAlive = false;
            reject(
                    408,
                    "the request body must arrive within %d s, without a pause of %d s, and at 64 KiB/s while other requests wait; %d bytes arrived"
                            .formatted(MAX_BODY_SECONDS, STALL_SECONDS, body.receivedBytes()));
        });
    }

    private void call() {
        if (!isAuthenticated()) {
            challenge();
            return;
        }
        enter(State.CALLING);
        await(
                CompletableFuture.completedFuture(requestWith(body.complete()))
                        .thenCompose(call ->
                                site.call(route.api(), Objects.requireNonNull(handler), call)),
                this::called);
    }

    private Http.Request requestWith(ByteBuffer bytes) {
        HttpAccess.Admitted sender = Objects.requireNonNull(admitted);
        Map<String, String> headers = new HashMap<>();
        for (String name : PASSED_HEADERS) {
            if (request.headers().contains(name)) {
                // A condition that is split over several lines must not lose a part.
                headers.put(
                        name,
                        Http.CONDITION_HEADERS.contains(name)
                                ? String.join(", ", request.headers().getAll(name))
                                : request.headers().get(name));
            }
        }
        return new Http.Request(
                writer.isHead() ? "GET" : request.method().name(),
                Objects.requireNonNull(head).uri(),
                headers,
                bytes,
                new HttpSender(
                        sender.who().caller(),
                        peer.host(),
                        site.access().hasLogins(),
                        sender.mayChange(),
                        sender.who().session(),
                        finished,
                        site.unread()::isScarce,
                        sender.who().isValid()));
    }

    /**
     * The response to a change is always sent, because the client must learn the outcome. A page
     * for monitoring may use the reserve, so that it can report a shortage.
     */
    private void called(Response response) {
        boolean reads =
                request.method().name().equals("GET")
                        || (request.method().name().equals("POST")
                                && route.api()
                                        .postOnlyReads(
                                                Objects.requireNonNull(head).uri().encodedPath()));
        boolean monitors =
                route.api() instanceof Page page && (page.isProbe() || page.isMonitoring());
        if ((reads || response.status() == 401) && !isAuthenticated()) {
            challenge();
        } else if (reads && !site.unread().admits(response.body().remaining(), monitors)) {
            reject(503, "too many clients are not reading their responses; try again");
        } else {
            respond(response);
        }
    }

    /** Credentials can change or expire while a body arrives or a request waits for records. */
    private boolean isAuthenticated() {
        return admitted != null && admitted.who().isValid().getAsBoolean();
    }

    private void challenge() {
        respond(site.access().challenge(route.api(), Objects.requireNonNull(head)));
    }

    private void reject(int status, String message) {
        respond(new HttpFailure(status, message).responseOf(route.api()));
    }

    private void respond(Response response) {
        enter(State.RESPONDING);
        body.release();
        stats.answered(System.nanoTime() - begunNanos, response.status() >= 400);
        keepAlive &=
                response.stream().isEmpty()
                        && (received || (body.isDeclaredSmall() && !awaitsContinue));
        writer.send(response, keepAlive, this::isAuthenticated, this::responded);
        changed.run();
    }

    private void responded() {
        enter(State.RESPONDED);
        finished.complete(null);
        if (received) {
            end();
        } else {
            afterStallTime(context::close);
        }
    }

    private void end() {
        cancelTimer();
        if (keepAlive) {
            changed.run();
        } else {
            context.close();
        }
    }

    /** The handler may still be reading the body, in which case its response releases it. */
    void disconnected() {
        finished.complete(null);
        if (state != State.CALLING) {
            enter(State.RESPONDED);
            body.release();
        }
    }

    /** Continues on the event loop, unless the exchange has left its present state by then. */
    private <T> void await(CompletableFuture<T> future, Consumer<T> next) {
        State awaiting = state;
        var _ =
                future.whenCompleteAsync(
                        (result, failure) -> {
                            if (state != awaiting) {
                                return;
                            }
                            try {
                                if (failure == null) {
                                    next.accept(result);
                                } else {
                                    fail(failure);
                                }
                            } catch (RuntimeException | Error e) {
                                // The future would swallow it, for example a failed allocation.
                                fail(e);
                            }
                            changed.run();
                        },
                        this::runOnLoop);
    }

    private void runOnLoop(Runnable task) {
        if (context.executor().inEventLoop()) {
            task.run();
        } else {
            context.executor().execute(task);
        }
    }

    private void fail(Throwable failure) {
        HttpFailure error = HttpFailure.of(failure);
        if (state.compareTo(State.RESPONDING) < 0) {
            reject(error.status(), error.message());
        } else {
            context.close();
        }
    }

    private void enter(State next) {
        state = next;
        cancelTimer();
    }

    private void afterStallTime(Runnable task) {
        timer = context.executor().schedule(task, STALL_SECONDS, TimeUnit.SECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    boolean isReceived() {
        return received;
    }

    boolean pausesReading() {
        return !received && (state == State.CHECKING || state == State.RESERVING);
    }

    boolean isWaiting() {
        return state != State.READING && state != State.RESPONDED && !writer.hasUnsentBytes();
    }

    boolean isResponseOverdue() {
        return writer.isOverdue();
    }

    boolean isDone() {
        return state == State.RESPONDED && received;
    }
}
