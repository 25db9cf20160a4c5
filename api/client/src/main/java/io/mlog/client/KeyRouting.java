package io.mlog.client;

import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.LookUpKey;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Sends each lookup to the leader of its key's partition. The broker chooses the partition itself,
 * so an outdated layout costs a redirect and never gives a wrong result. Owned by the event loop.
 */
final class KeyRouting {
    private final ClusterCaller caller;
    private final Map<String, Layout> layouts = new HashMap<>();

    private record Layout(KeyPartitioner partitioner, int partitions) {}

    KeyRouting(ClusterCaller caller) {
        this.caller = caller;
    }

    CompletableFuture<LookUpKey.Response> send(LookUpKey.Request request) {
        Deadline deadline = caller.requestDeadline();
        return route(request, deadline).exceptionallyCompose(KeyRouting::explained);
    }

    private CompletableFuture<LookUpKey.Response> route(
            LookUpKey.Request request, Deadline deadline) {
        if (request.partition().isPresent()) {
            return caller.call(request, deadline);
        }
        Layout known = layouts.get(request.topic());
        if (known == null) {
            return describeAndSend(request, deadline);
        }
        // The topic may have been created again with fewer partitions.
        return send(request, known, deadline)
                .exceptionallyCompose(failure ->
                        has(failure, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
                                ? describeAndSend(request, deadline)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<LookUpKey.Response> describeAndSend(
            LookUpKey.Request request, Deadline deadline) {
        layouts.remove(request.topic());
        return caller.topic(request.topic(), false, deadline)
                .thenCompose(topic -> {
                    var layout = new Layout(topic.partitioner(), topic.partitions().size());
                    layouts.put(request.topic(), layout);
                    return send(request, layout, deadline);
                });
    }

    private CompletableFuture<LookUpKey.Response> send(
            LookUpKey.Request request, Layout layout, Deadline deadline) {
        Bytes key = request.key().orElseThrow();
        int expected = layout.partitioner.partition(key.asByteBuffer(), layout.partitions);
        return caller.leader(new TopicPartition(request.topic(), expected), request, deadline)
                .thenApply(response -> {
                    if (response.partition() != expected) {
                        layouts.remove(request.topic());
                    }
                    return response;
                });
    }

    private static CompletableFuture<LookUpKey.Response> explained(Throwable failure) {
        return CompletableFuture.failedFuture(
                has(failure, ErrorCode.UNKNOWN_TYPE)
                        ? new MlogException(
                                ErrorCode.UNSUPPORTED_VERSION,
                                "the partition's leader runs a release without lookups by key: upgrade all brokers")
                        : failure);
    }

    private static boolean has(Throwable failure, ErrorCode code) {
        return MlogException.causeOf(failure) instanceof MlogException error
                && error.code() == code;
    }
}
