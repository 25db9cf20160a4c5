package io.mlog.broker.net;

import io.mlog.broker.net.frames.FrameAssembler;
import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.rpc.AwaitSlot;
import io.mlog.rpc.JsonExchange;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.ClientActivity;
import io.mlog.services.security.Login;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * JSON requests and replies on one connection: a reply is sent as soon as it is ready and may
 * overtake others. Owner: the connection's event loop; replies may come from any thread.
 */
final class JsonSession implements ProtocolSession {
    /** Waiting requests may hold records in memory: beyond this size no more are taken. */
    private static final long MAX_IN_FLIGHT_BYTES = 32L << 20;

    /** A larger request is not decoded while waiting requests exceed their share. */
    private static final int LARGE_REQUEST_BYTES = 2 << 20;

    private final FramedConnection connection;
    private final ListenerContext context;
    private final HostPort localAddress;
    private final HostPort remoteAddress;
    private final int maxInFlight;
    private final AwaitSlot awaitSlot = new AwaitSlot();

    /** Requests not answered yet. */
    private final Set<Pending> inFlight = new HashSet<>();

    private long inFlightBytes;

    /** Whether the next request counts against the {@link PipeliningReserve}. */
    private boolean needsReserve;

    /** The estimate for the request that waits for memory; 0 if there is none. */
    private long offeredHeapBytes;

    /** Answered requests whose reply is to be written; never more than are in flight. */
    private final Queue<Pending> ready = new ConcurrentLinkedQueue<>();

    JsonSession(FramedConnection connection, ListenerContext context) {
        this.connection = connection;
        this.context = context;
        this.localAddress = Addresses.of(connection.channel().localAddress());
        this.remoteAddress = Addresses.of(connection.channel().remoteAddress());
        this.maxInFlight = context.limits().maxRequestsInFlight();
    }

    @Override
    public boolean takesMore() {
        needsReserve = !inFlight.isEmpty() && isShort();
        return inFlight.size() < maxInFlight
                && inFlightBytes < MAX_IN_FLIGHT_BYTES
                && (!needsReserve || context.pipelining().admits(connection.principal(), 0));
    }

    private boolean isShort() {
        return context.memory().isAbove(MemoryKind.WAITING_REQUESTS, 1);
    }

    @Override
    public boolean request(ByteBuffer payload) {
        if (offeredHeapBytes == 0) {
            offeredHeapBytes = JsonHeapEstimate.of(payload);
        }
        if (payload.remaining() > LARGE_REQUEST_BYTES && isShort()) {
            return false;
        }
        try (WorkMemory room = new WorkMemory(context.memory(), 0)) {
            try {
                room.take(offeredHeapBytes);
            } catch (MlogException noRoom) {
                if (WorkMemory.isBusy(noRoom)) {
                    return false;
                }
                offeredHeapBytes = 0;
                int length = Math.min(payload.remaining(), FrameAssembler.BEGINNING_BYTES);
                reject(payload.slice(payload.position(), length), noRoom.code(), noRoom.reason());
                return true;
            }
            offeredHeapBytes = 0;
            Pending pending = new Pending(payload.remaining());
            count(pending.requestBytes);
            if (needsReserve) {
                pending.releaseReserve =
                        context.pipelining().take(connection.principal(), pending.requestBytes);
            }
            inFlight.add(pending);
            context.gate().json().handle(payload, pending);
            return true;
        }
    }

    private void count(long requestBytes) {
        inFlightBytes += requestBytes;
        context.memory().add(MemoryKind.WAITING_REQUESTS, requestBytes);
    }

    /** The id is known when it comes early in the object, as our clients write it. */
    @Override
    public void reject(ByteBuffer beginning, String why) {
        reject(beginning, ErrorCode.INVALID_REQUEST, why);
    }

    private void reject(ByteBuffer beginning, ErrorCode code, String why) {
        connection.logClientError("request rejected: " + why);
        Pending pending = new Pending(0);
        inFlight.add(pending);
        byte[] bytes = new byte[beginning.remaining()];
        beginning.get(bytes);
        OptionalLong id =
                switch (RequestCodec.decode(bytes)) {
                    case RequestCodec.Refused refused -> refused.id();
                    case RequestCodec.Accepted accepted -> OptionalLong.of(accepted.id());
                };
        ByteArrayOutputStream error = new ByteArrayOutputStream();
        try {
            ResponseCodec.encode(id, ErrorResponse.of(code, why), error);
        } catch (IOException e) {
            throw new IllegalStateException("writing into memory cannot fail", e);
        }
        pending.reply(() -> ByteBuffer.wrap(error.toByteArray()));
    }

    @Override
    public void writeReady() {
        for (Pending pending = ready.poll(); pending != null; pending = ready.poll()) {
            inFlight.remove(pending);
            count(-pending.requestBytes);
            pending.releaseReserve.run();
            EncodedResponse encoded = pending.encoded;
            if (encoded != null) {
                connection.replies().frame(encoded);
            }
            Supplier<ByteBuffer> payload = pending.payload;
            if (payload != null) {
                ByteBuffer bytes = payload.get();
                connection.replies().frame(bytes.remaining());
                connection.replies().bytes(bytes);
            }
        }
    }

    @Override
    public boolean isWaiting() {
        return !inFlight.isEmpty();
    }

    @Override
    public void closed() {
        ready.clear();
        Set<Pending> abandoned = Set.copyOf(inFlight);
        inFlight.clear();
        count(-inFlightBytes);
        abandoned.forEach(pending -> pending.releaseReserve.run());
        abandoned.forEach(Pending::abandon);
        awaitSlot.close();
    }

    /** One request; guarded by its own monitor, since answers come from any thread. */
    private final class Pending implements JsonExchange {
        private final int requestBytes;
        private Runnable releaseReserve = () -> {}; // owned by the event loop
        private volatile @Nullable Supplier<ByteBuffer> payload;
        private volatile @Nullable EncodedResponse encoded;
        private boolean answered; // guarded by this
        private boolean abandoned; // guarded by this
        private @Nullable Runnable cancel; // guarded by this

        Pending(int requestBytes) {
            this.requestBytes = requestBytes;
        }

        @Override
        public void reply(Supplier<ByteBuffer> bytes) {
            payload = bytes;
            answer();
        }

        @Override
        public int replyLarge(Consumer<OutputStream> encoder) {
            EncodedResponse response =
                    new EncodedResponse(connection.channel().alloc(), context.memory());
            boolean kept = false;
            try {
                encoder.accept(response);
                synchronized (this) {
                    kept = !abandoned;
                    encoded = kept ? response : null;
                }
            } finally {
                if (!kept) {
                    response.discard();
                }
            }
            answer();
            return response.sizeBytes();
        }

        @Override
        public boolean hasRoomForLargeReply() {
            return !ReplyWriter.isMemoryLow(context.memory());
        }

        @Override
        public void executeAfterPause(Runnable task) {
            connection
                    .channel()
                    .eventLoop()
                    .schedule(
                            () -> executeLater(task), FrameBudget.RETRY_MS, TimeUnit.MILLISECONDS);
        }

        @Override
        public void replyNothing() {
            answer();
        }

        @Override
        public void whenAbandoned(Runnable action) {
            synchronized (this) {
                if (answered) {
                    return;
                }
                if (!abandoned) {
                    cancel = action;
                    return;
                }
            }
            action.run();
        }

        @Override
        public synchronized boolean isAbandoned() {
            return abandoned;
        }

        @Override
        public void execute(Runnable task) {
            connection.execute(task);
        }

        @Override
        public void executeLater(Runnable task) {
            connection.executeLater(() -> {
                if (!isAbandoned()) {
                    task.run();
                }
            });
        }

        @Override
        public HostPort localAddress() {
            return localAddress;
        }

        @Override
        public String listener() {
            return connection.listener();
        }

        @Override
        public HostPort remoteAddress() {
            return remoteAddress;
        }

        @Override
        public AwaitSlot awaitSlot() {
            return awaitSlot;
        }

        @Override
        public Login login() {
            return connection.login();
        }

        @Override
        public ClientActivity activity() {
            return connection.activity();
        }

        @Override
        public Throttle throttle() {
            return connection.throttle();
        }

        private void answer() {
            synchronized (this) {
                if (answered) {
                    throw new IllegalStateException("a second response to one request");
                }
                answered = true;
                cancel = null;
                if (abandoned) {
                    return;
                }
            }
            ready.add(this);
            connection.replyReady();
        }

        void abandon() {
            Runnable action;
            synchronized (this) {
                abandoned = true;
                EncodedResponse unsent = encoded;
                if (unsent != null) {
                    unsent.discard();
                }
                action = cancel;
                cancel = null;
            }
            if (action != null) {
                action.run();
            }
        }
    }
}
