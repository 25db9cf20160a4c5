package io.mlog.broker.net;

import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.ReplyPart;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.records.WaitingFetch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka requests and responses of one connection. Responses are sent in request order,
 * regardless of which is ready first. Owner: the connection's event loop; a response may be
 * completed on any thread.
 */
final class KafkaSession implements ProtocolSession {
    private static final int PRODUCE_KEY = 0;

    /**
     * A waiting request's heap usage is estimated as this fixed part plus {@link #PARSED_FACTOR}
     * times its size on the wire.
     */
    private static final int WAITING_BYTES = 512;

    private static final int PARSED_FACTOR = 8;

    private final FramedConnection connection;
    private final ListenerContext context;
    private final ConnectedKafkaClient peer;
    private final int maxInFlight;

    /** The requests whose responses have not been written yet, oldest first. */
    private final ArrayDeque<InFlightRequest> inFlight = new ArrayDeque<>();

    /** The bytes in memory of completed responses that wait for earlier responses. */
    private final AtomicLong readyBytes = new AtomicLong();

    private long countedReadyBytes;

    /** Whether the next request counts against the {@link PipeliningReserve}. */
    private boolean needsReserve;

    KafkaSession(FramedConnection connection, ListenerContext context) {
        this.connection = connection;
        this.context = context;
        this.peer = new ConnectedKafkaClient(connection, context.nanoTime());
        this.maxInFlight = context.limits().maxRequestsInFlight();
    }

    @Override
    public boolean takesMore() {
        needsReserve =
                !inFlight.isEmpty() && context.memory().isAbove(MemoryKind.WAITING_REQUESTS, 1);
        return inFlight.size() < maxInFlight
                && (!needsReserve
                        || context.pipelining().admits(connection.principal(), readyBytes.get()))
                && readyBytes.get() < context.limits().maxReplyBytes()
                && context.gate().isOpen();
    }

    private InFlightRequest addInFlight(ByteBuffer payload) {
        int apiKey =
                payload.remaining() >= 2 && !peer.expectsBareToken()
                        ? payload.getShort(payload.position())
                        : -1;
        InFlightRequest request = new InFlightRequest(apiKey, context.nanoTime().getAsLong());
        inFlight.add(request);
        return request;
    }

    @Override
    public void reject(ByteBuffer beginning, String why) {
        InFlightRequest request = addInFlight(beginning);
        context.gate()
                .kafka()
                .reject(
                        beginning,
                        why,
                        peer,
                        reply -> {
                            if (reply instanceof KafkaReply.Send) {
                                connection.logClientError(
                                        reply.api() + " request rejected: " + why);
                            }
                            request.accept(reply);
                        });
    }

    @Override
    public boolean request(ByteBuffer payload) {
        int start = payload.position();
        int sizeBytes = payload.remaining();
        InFlightRequest request = addInFlight(payload);
        WaitingFetch waiting = context.gate().kafka().handle(payload, peer, request);
        if (peer.takePostponed()) {
            inFlight.removeLast();
            payload.limit(start + sizeBytes).position(start);
            return false;
        }
        if (request.reply == null) {
            request.waiting = waiting;
            // A waiting produce request does not hold its records.
            boolean produce = request.apiKey == PRODUCE_KEY;
            request.count(WAITING_BYTES + (produce ? 0 : (long) PARSED_FACTOR * sizeBytes));
        }
        if (needsReserve && !inFlight.isEmpty()) {
            KafkaReply reply = request.reply;
            request.releaseReserve =
                    context.pipelining()
                            .take(
                                    connection.principal(),
                                    reply == null ? request.countedBytes : bytesInMemory(reply));
        }
        return true;
    }

    @Override
    public void writeReady() {
        for (InFlightRequest request = inFlight.peek();
                request != null && request.reply != null && !connection.isClosing();
                request = inFlight.peek()) {
            inFlight.poll();
            request.uncount();
            readyBytes.addAndGet(-bytesInMemory(request.reply));
            write(request, request.reply);
        }
        countReady();
    }

    /** Charges the completed responses that wait for an earlier request to the memory budget. */
    private void countReady() {
        long bytes = connection.isClosing() ? 0 : readyBytes.get();
        if (bytes != countedReadyBytes) {
            context.memory().add(MemoryKind.WAITING_REQUESTS, bytes - countedReadyBytes);
            countedReadyBytes = bytes;
        }
    }

    @Override
    public boolean isWaiting() {
        return !inFlight.isEmpty() || (!context.gate().isOpen() && !connection.isEnding());
    }

    @Override
    public void closed() {
        peer.closed();
        countReady();
        for (Iterator<InFlightRequest> all = inFlight.iterator(); all.hasNext(); ) {
            InFlightRequest request = all.next();
            request.abandon();
            request.uncount();
            KafkaReply late = request.reply;
            if (late != null) {
                all.remove();
                release(late);
            }
        }
    }

    private void write(InFlightRequest request, KafkaReply reply) {
        context.kafkaStats()
                .of(request.apiKey, reply.api())
                .answered(
                        context.nanoTime().getAsLong() - request.startedNanos,
                        reply instanceof KafkaReply.Close);
        switch (reply) {
            case KafkaReply.Send send -> send(send.parts());
            case KafkaReply.Nothing _ -> {}
            case KafkaReply.Close close -> {
                connection.report(CloseReason.REFUSED, close.reason());
                connection.closeAfterReplies();
            }
        }
        if (peer.isEnding()) {
            connection.closeAfterReplies();
        }
    }

    /** Uses an indexed loop, because this runs for every request and an iterator would allocate. */
    private void send(List<ReplyPart> parts) {
        ReplyWriter replies = connection.replies();
        int i = 0;
        try {
            for (; i < parts.size(); i++) {
                switch (parts.get(i)) {
                    case ReplyPart.Bytes bytes -> replies.bytes(bytes.bytes());
                    case ReplyPart.Records records -> replies.records(records.slice());
                }
            }
        } catch (IOException e) {
            release(new KafkaReply.Send("", parts.subList(i + 1, parts.size())));
            connection.fail("records for a fetch cannot be read", e);
        }
    }

    private static long bytesInMemory(KafkaReply reply) {
        long bytes = 0;
        if (reply instanceof KafkaReply.Send send) {
            for (int i = 0; i < send.parts().size(); i++) {
                if (send.parts().get(i) instanceof ReplyPart.Bytes part) {
                    bytes += part.sizeBytes();
                }
            }
        }
        return bytes;
    }

    private static void release(KafkaReply reply) {
        if (reply instanceof KafkaReply.Send send) {
            send.release();
        }
    }

    /** An in-flight request, which holds its response until all earlier responses are written. */
    private final class InFlightRequest implements Consumer<KafkaReply> {
        private final int apiKey;
        private final long startedNanos;
        private volatile @Nullable KafkaReply reply;
        private @Nullable WaitingFetch waiting;
        private long countedBytes;
        private @Nullable Runnable releaseReserve;

        InFlightRequest(int apiKey, long startedNanos) {
            this.apiKey = apiKey;
            this.startedNanos = startedNanos;
        }

        @Override
        public void accept(KafkaReply ready) {
            if (reply != null) {
                release(ready);
                throw new IllegalStateException(
                        "a second response to one " + ready.api() + " request");
            }
            readyBytes.addAndGet(bytesInMemory(ready));
            reply = ready;
            connection.replyReady();
        }

        void count(long bytes) {
            countedBytes = bytes;
            context.memory().add(MemoryKind.WAITING_REQUESTS, bytes);
        }

        void uncount() {
            if (releaseReserve != null) {
                releaseReserve.run();
                releaseReserve = null;
            }
            if (countedBytes > 0) {
                context.memory().add(MemoryKind.WAITING_REQUESTS, -countedBytes);
                countedBytes = 0;
            }
        }

        void abandon() {
            WaitingFetch wait = waiting;
            waiting = null;
            if (wait != null) {
                wait.cancel();
            }
        }
    }
}
