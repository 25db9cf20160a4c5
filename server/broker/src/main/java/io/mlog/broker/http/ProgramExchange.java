package io.mlog.broker.http;

import io.mlog.broker.net.Peers;
import io.mlog.broker.security.Peer;
import io.mlog.metrics.RequestMetrics;
import io.mlog.metrics.RequestStats;
import io.mlog.services.RecordApi;
import io.mlog.services.RecordApi.Response;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request of a program, from its headers to the end of its response. Owned by the connection's
 * event loop.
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
final class ProgramExchange {
    /** A body must make progress within this time, and so must one that is being discarded. */
    static final long STALL_SECONDS = 10;

    static final long MAX_BODY_SECONDS = 60;

    /** The progress that a body must make in that time while other bodies wait for its memory. */
    private static final long MIN_CONTENDED_BYTES = STALL_SECONDS * (64 << 10);

    private static final List<String> PASSED_HEADERS =
            List.of("content-type", "accept", "last-event-id");

    private enum State {
        CHECKING,
        RESERVING,
        READING,
        CALLING,
        RESPONDING,
        RESPONDED
    }

    private final ChannelHandlerContext context;
    private final ProgramSite site;
    private final ProgramSite.Route route;
    private final HttpRequest request;
    private final Peer peer;
    private final RequestStats stats;
    private final Runnable changed;
    private final RequestBody body;
    private final ResponseWriter writer;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final long begunNanos = System.nanoTime();
    private State state = State.CHECKING;
    private HttpLogins.@Nullable Identity who;
    private @Nullable HttpQuestion question;
    private @Nullable Future<?> timer;
    private boolean received;
    private boolean awaitsContinue;
    private boolean keepAlive;

    /**
     * @param changed called when {@link #pausesReading} or {@link #isDone} may have changed
     */
    ProgramExchange(
            ChannelHandlerContext context,
            ProgramSite site,
            ProgramSite.Route route,
            HttpRequest request,
            RequestMetrics metrics,
            Runnable changed) {
        this.context = context;
        this.site = site;
        this.route = route;
        this.request = request;
        this.changed = changed;
        this.peer = Peers.of(context.channel());
        this.stats = metrics.of("http", route.api().label);
        this.body = new RequestBody(request, route.api().maxBodyBytes, context.alloc());
        this.writer = new ResponseWriter(context, site, request);
        this.awaitsContinue = HttpUtil.is100ContinueExpected(request);
        this.keepAlive = HttpUtil.isKeepAlive(request);
    }

    void start() {
        if (request.decoderResult().isFailure()) {
            malformed(HttpFailure.ofDecoding(request.decoderResult().cause()));
            return;
        }
        try {
            question = HttpQuestion.of(request, "", peer);
        } catch (IllegalArgumentException e) {
            reject(400, "the URL cannot be decoded: " + e.getMessage());
            return;
        }
        await(site.access().check(route, question), this::checked);
    }

    private void checked(ProgramAccess.Verdict verdict) {
        switch (verdict) {
            case ProgramAccess.Answered(Response response) -> respond(response);
            case ProgramAccess.Admitted(HttpLogins.Identity identity) -> {
                who = identity;
                ProgramSite.unsupportedBody(route.api(), request)
                        .ifPresentOrElse(this::respond, this::read);
            }
        }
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
            reject(
                    413,
                    "the request body exceeds the limit of %d bytes: send less data per request"
                            .formatted(route.api().maxBodyBytes));
        } else if (body.needsReservation()) {
            enter(State.RESERVING);
            await(
                    body.reserve(site.bodies(), peer.host(), received),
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

    private void watchProgress(long elapsedSeconds) {
        long before = body.receivedBytes();
        afterStallTime(() -> {
            long minBytes =
                    body.isReserved() && site.bodies().hasWaiting() ? MIN_CONTENDED_BYTES : 1;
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
        HttpLogins.Identity identity = Objects.requireNonNull(who);
        Map<String, String> headers = new HashMap<>();
        for (String name : PASSED_HEADERS) {
            if (request.headers().contains(name)) {
                headers.put(name, request.headers().get(name));
            }
        }
        RecordApi.Request call =
                new RecordApi.Request(
                        writer.isHead() ? "GET" : request.method().name(),
                        route.uri(),
                        headers,
                        body.complete(),
                        new Sender(
                                identity.caller().principal(),
                                peer.host(),
                                site.access().hasLogins(),
                                finished,
                                site.unread()));
        await(
                CompletableFuture.completedFuture(call)
                        .thenCompose(_ -> site.call(route.api(), call, identity.caller())),
                this::called);
    }

    private record Sender(
            String principal,
            String host,
            boolean isKnownByHost,
            CompletableFuture<Void> finished,
            UnreadResponses unread)
            implements RecordApi.Client {
        @Override
        public boolean hasRoomForRecords() {
            return !unread.isScarce();
        }
    }

    /** The response to a change is always sent, because the client must learn the outcome. */
    private void called(Response response) {
        boolean reads = request.method().name().equals("GET");
        if (reads && !isAuthenticated()) {
            challenge();
        } else if (reads && !site.unread().admits(response.body().remaining())) {
            reject(503, "too many clients are not reading their responses; try again");
        } else {
            respond(response);
        }
    }

    /** Credentials can change or expire while a body arrives or a request waits for records. */
    private boolean isAuthenticated() {
        return who != null && who.isValid().getAsBoolean();
    }

    private void challenge() {
        respond(site.access().challenge(route.api(), Objects.requireNonNull(question)));
    }

    private void reject(int status, String message) {
        respond(route.api().error(status, message));
    }

    private void respond(Response response) {
        enter(State.RESPONDING);
        body.release();
        stats.answered(System.nanoTime() - begunNanos, response.status() >= 400);
        keepAlive &=
                response.stream().isEmpty()
                        && (received || (body.isDeclaredSmall() && !awaitsContinue));
        writer.send(
                ProgramSite.forEventSource(request, response),
                keepAlive,
                this::isAuthenticated,
                this::responded);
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

    /** The API may still be reading the body, in which case its response releases it. */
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
                        HttpHandler.loopOf(context));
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
