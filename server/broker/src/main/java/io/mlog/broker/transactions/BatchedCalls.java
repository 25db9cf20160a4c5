package io.mlog.broker.transactions;

import io.mlog.broker.net.PeerConnection;
import io.mlog.broker.net.PeerConnections;
import io.mlog.kafka.transactions.CallCodec;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Calls of one kind to one broker. A connection carries one request at a time, with all the calls
 * that wait; there are up to {@value #LANES}, so that one slow partition does not delay the others.
 * Owner: the one event loop of the connections; {@link #call} is for any thread.
 */
final class BatchedCalls<T> {
    private static final int LANES = 4;

    /** So many of the longest transactional ids fit into a request. */
    private static final int MOST_AT_ONCE = 100;

    private static final int MOST_WAITING = 50_000;
    private static final long LOOK_MS = 1_000;

    /** The other broker answers within its own limits, unless it is gone. */
    private static final long SILENCE_MS =
            Math.max(MarkerWriter.TIMEOUT_MS, OpenRequests.PATIENCE_MS) + 1_000;

    private final HostPort address;
    private final CallCodec<T> codec;
    private final List<Lane> lanes = new ArrayList<>();
    private final ArrayDeque<Waiting<T>> waiting = new ArrayDeque<>();

    private record Waiting<T>(T call, CompletableFuture<Void> answer) {}

    BatchedCalls(PeerConnections lines, HostPort address, CallCodec<T> codec) {
        this.address = address;
        this.codec = codec;
        for (int i = 0; i < LANES; i++) {
            lanes.add(new Lane(lines));
        }
    }

    CompletableFuture<Void> call(T call) {
        Waiting<T> next = new Waiting<>(call, new CompletableFuture<>());
        PeerConnection loop = lanes.getFirst().line;
        loop.execute(() -> {
            if (waiting.size() == MOST_WAITING) {
                refuse(next, ErrorCode.REQUEST_TIMED_OUT, "has too many pending requests");
                return;
            }
            waiting.add(next);
            if (waiting.size() == 1) {
                // Behind the calls that are on their way to the loop.
                loop.execute(() -> lanes.forEach(Lane::send));
            }
        });
        return next.answer;
    }

    private void refuse(Waiting<T> call, ErrorCode error, String what) {
        call.answer.completeExceptionally(
                new MlogException(error, "the broker at " + address + " " + what));
    }

    /** One connection. */
    private final class Lane implements PeerConnection.Peer {
        private final PeerConnection line;
        private final List<Waiting<T>> sent = new ArrayList<>();
        private int correlationId;
        private long silentMs;
        private boolean watching;

        Lane(PeerConnections lines) {
            this.line = lines.line(address, this);
        }

        void send() {
            if (!sent.isEmpty() || waiting.isEmpty()) {
                return;
            }
            while (sent.size() < MOST_AT_ONCE && !waiting.isEmpty()) {
                sent.add(waiting.remove());
            }
            silentMs = 0;
            line.send(codec.request(++correlationId, sent.stream().map(Waiting::call).toList()));
            if (!watching) {
                watching = true;
                line.after(LOOK_MS, this::look);
            }
        }

        @Override
        public void frame(ByteBuffer payload) {
            List<ErrorCode> outcomes;
            try {
                outcomes = codec.outcomes(correlationId, payload);
            } catch (RuntimeException malformed) {
                giveUp("its response cannot be read: " + malformed);
                return;
            }
            if (outcomes.size() != sent.size()) {
                giveUp("it responded to %d of %d calls".formatted(outcomes.size(), sent.size()));
                return;
            }
            for (int i = 0; i < outcomes.size(); i++) {
                if (outcomes.get(i) == ErrorCode.NONE) {
                    sent.get(i).answer.complete(null);
                } else {
                    refuse(sent.get(i), outcomes.get(i), "returned " + outcomes.get(i));
                }
            }
            sent.clear();
            send();
        }

        @Override
        public void lost(PeerConnection.Failure failure, String reason) {
            if (!sent.isEmpty()) {
                giveUp(reason);
            }
        }

        /** Those that wait fail too: their callers look whether another broker is meant by now. */
        private void giveUp(String reason) {
            line.hangUp();
            sent.addAll(waiting);
            waiting.clear();
            sent.forEach(
                    call -> refuse(call, ErrorCode.REQUEST_TIMED_OUT, "is unreachable: " + reason));
            sent.clear();
        }

        private void look() {
            silentMs += LOOK_MS;
            if (!sent.isEmpty() && silentMs > SILENCE_MS) {
                giveUp("no response within " + SILENCE_MS + " ms");
            }
            watching = !sent.isEmpty();
            if (watching) {
                line.after(LOOK_MS, this::look);
            }
        }
    }
}
