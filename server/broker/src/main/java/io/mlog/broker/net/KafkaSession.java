package io.mlog.broker.net;

import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.ReplyPart;
import io.mlog.services.MemoryKind;
import io.mlog.services.WaitingFetch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's requests and replies on one connection: replies leave in the order of the requests,
 * whichever is ready first. Owner: the connection's event loop; replies may come from any thread.
 */
final class KafkaSession implements ProtocolSession {
    private static final int PRODUCE_KEY = 0;

    /** The heap of a waiting request: a fixed part, and a multiple of its size on the wire. */
    private static final int WAITING_BYTES = 512;

    private static final int PARSED_FACTOR = 8;

    private final FramedConnection connection;
    private final ListenerContext context;
    private final ConnectedKafkaClient peer;
    private final int maxInFlight;

    /** Requests not answered yet, oldest first. */
    private final ArrayDeque<Place> places = new ArrayDeque<>();

    /** Bytes in memory of answers that wait for earlier ones. */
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
                !places.isEmpty() && context.memory().isAbove(MemoryKind.WAITING_REQUESTS, 1);
        return places.size() < maxInFlight
                && (!needsReserve
                        || context.pipelining().admits(connection.principal(), readyBytes.get()))
                && readyBytes.get() < context.limits().maxReplyBytes()
                && context.gate().isOpen();
    }

    private Place newPlace(ByteBuffer payload) {
        int apiKey =
                payload.remaining() >= 2 && !peer.expectsBareToken()
                        ? payload.getShort(payload.position())
                        : -1;
        Place place = new Place(apiKey, context.nanoTime().getAsLong());
        places.add(place);
        return place;
    }

    @Override
    public void refuse(ByteBuffer beginning, String why) {
        Place place = newPlace(beginning);
        context.gate()
                .kafka()
                .refuse(
                        beginning,
                        why,
                        peer,
                        reply -> {
                            if (reply instanceof KafkaReply.Send) {
                                connection.complain(reply.api() + " request rejected: " + why);
                            }
                            place.accept(reply);
                        });
    }

    @Override
    public boolean request(ByteBuffer payload) {
        int start = payload.position();
        int sizeBytes = payload.remaining();
        Place place = newPlace(payload);
        WaitingFetch waiting = context.gate().kafka().handle(payload, peer, place);
        if (peer.takePostponed()) {
            places.removeLast();
            payload.limit(start + sizeBytes).position(start);
            return false;
        }
        if (place.reply == null) {
            place.waiting = waiting;
            // A waiting produce request does not hold its records.
            boolean produce = place.apiKey == PRODUCE_KEY;
            place.count(WAITING_BYTES + (produce ? 0 : (long) PARSED_FACTOR * sizeBytes));
        }
        if (needsReserve && !places.isEmpty()) {
            KafkaReply reply = place.reply;
            place.releaseReserve =
                    context.pipelining()
                            .take(
                                    connection.principal(),
                                    reply == null ? place.countedBytes : bytesInMemory(reply));
        }
        return true;
    }

    @Override
    public void writeReady() {
        for (Place place = places.peek();
                place != null && place.reply != null && !connection.isClosing();
                place = places.peek()) {
            places.poll();
            place.uncount();
            readyBytes.addAndGet(-bytesInMemory(place.reply));
            write(place, place.reply);
        }
        countReady();
    }

    /** Counts the responses that wait behind an unanswered request. */
    private void countReady() {
        long bytes = connection.isClosing() ? 0 : readyBytes.get();
        if (bytes != countedReadyBytes) {
            context.memory().add(MemoryKind.WAITING_REQUESTS, bytes - countedReadyBytes);
            countedReadyBytes = bytes;
        }
    }

    @Override
    public boolean isWaiting() {
        return !places.isEmpty() || (!context.gate().isOpen() && !connection.isEnding());
    }

    @Override
    public void closed() {
        peer.closed();
        countReady();
        for (Iterator<Place> all = places.iterator(); all.hasNext(); ) {
            Place place = all.next();
            place.abandon();
            place.uncount();
            KafkaReply late = place.reply;
            if (late != null) {
                all.remove();
                release(late);
            }
        }
    }

    private void write(Place place, KafkaReply reply) {
        context.kafkaStats()
                .of(place.apiKey, reply.api())
                .answered(
                        context.nanoTime().getAsLong() - place.startedNanos,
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

    /** By index: this runs for every request, and an iterator would be one more object. */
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

    /** A request's place in the order of replies. */
    private final class Place implements Consumer<KafkaReply> {
        private final int apiKey;
        private final long startedNanos;
        private volatile @Nullable KafkaReply reply;
        private @Nullable WaitingFetch waiting;
        private long countedBytes;
        private @Nullable Runnable releaseReserve;

        Place(int apiKey, long startedNanos) {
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
