package io.mlog.transactions;

import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.kafka.transactions.CallCodec;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Combines the waiting calls of one kind to one broker into requests. Up to {@value #MAX_IN_FLIGHT}
 * requests are in flight, each on its own connection, so that one slow partition does not delay the
 * others. Owner: the lane's event loop; {@link #call} is for any thread.
 */
final class BatchedCalls<T> {
    private static final int MAX_IN_FLIGHT = 4;

    /** So many of the longest transactional ids fit into a request. */
    private static final int MAX_BATCH_CALLS = 100;

    private static final int MAX_WAITING = 50_000;

    /** The other broker responds within its own timeouts, unless it has failed. */
    private static final long TIMEOUT_MS =
            Math.max(MarkerWriter.TIMEOUT_MS, OpenRequests.PATIENCE_MS) + 1_000;

    private final BrokerClient client;
    private final Lane lane;
    private final HostPort address;
    private final CallCodec<T> codec;
    private final ArrayDeque<Waiting<T>> waiting = new ArrayDeque<>();
    private int inFlight;

    private record Waiting<T>(T call, CompletableFuture<Void> result) {}

    BatchedCalls(BrokerClient client, Lane lane, HostPort address, CallCodec<T> codec) {
        this.client = client;
        this.lane = lane;
        this.address = address;
        this.codec = codec;
    }

    CompletableFuture<Void> call(T call) {
        Waiting<T> next = new Waiting<>(call, new CompletableFuture<>());
        try {
            client.execute(lane, () -> enqueue(next));
        } catch (MlogException stopping) {
            next.result.completeExceptionally(stopping);
        }
        return next.result;
    }

    private void enqueue(Waiting<T> next) {
        if (waiting.size() == MAX_WAITING) {
            reject(next, ErrorCode.REQUEST_TIMED_OUT, "has too many pending requests");
            return;
        }
        waiting.add(next);
        if (waiting.size() == 1) {
            try {
                // The calls that are already in the event loop's queue join the batch.
                client.execute(lane, this::sendWaiting);
            } catch (MlogException stopping) {
                failWaiting(stopping);
            }
        }
    }

    private void sendWaiting() {
        while (inFlight < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            List<Waiting<T>> batch = new ArrayList<>();
            while (batch.size() < MAX_BATCH_CALLS && !waiting.isEmpty()) {
                batch.add(waiting.remove());
            }
            inFlight++;
            var _ =
                    client.send(lane, Route.to(address), request(batch))
                            .whenComplete((outcomes, failure) -> {
                                inFlight--;
                                if (failure == null) {
                                    complete(batch, outcomes);
                                    sendWaiting();
                                } else {
                                    // The waiting calls fail too, so that their callers look up the
                                    // leader again.
                                    waiting.addAll(batch);
                                    failWaiting(failure);
                                }
                            });
        }
    }

    private PeerRequest<List<ErrorCode>> request(List<Waiting<T>> batch) {
        return new PeerRequest<>(
                lane.name(),
                OptionalInt.empty(),
                TIMEOUT_MS,
                id -> codec.request(id, batch.stream().map(Waiting::call).toList()),
                (id, frame) -> {
                    List<ErrorCode> outcomes = codec.outcomes(id, frame);
                    if (outcomes.size() != batch.size()) {
                        throw new IllegalArgumentException(
                                "%d results for %d calls".formatted(outcomes.size(), batch.size()));
                    }
                    return outcomes;
                });
    }

    private void complete(List<Waiting<T>> batch, List<ErrorCode> outcomes) {
        for (int i = 0; i < batch.size(); i++) {
            if (outcomes.get(i) == ErrorCode.NONE) {
                batch.get(i).result.complete(null);
            } else {
                reject(batch.get(i), outcomes.get(i), "returned " + outcomes.get(i));
            }
        }
    }

    private void failWaiting(Throwable failure) {
        waiting.forEach(call -> call.result.completeExceptionally(failure));
        waiting.clear();
    }

    private void reject(Waiting<T> call, ErrorCode error, String what) {
        call.result.completeExceptionally(
                new MlogException(error, "the broker at " + address + " " + what));
    }
}
