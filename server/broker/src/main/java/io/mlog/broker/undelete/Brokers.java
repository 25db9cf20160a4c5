package io.mlog.broker.undelete;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.SurveyKeptFiles;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Queries brokers, including this one, about their kept files. Any thread; blocks. */
record Brokers(int self, LocalFiles local, BrokerClient client) {
    /** A response has at most a few ranges for each of a topic's 10,000 partitions. */
    private static final Lane LANE = Lane.json("kept-files", 8 << 20).withRetries();

    private static final int SURVEY_TIMEOUT_MS = 8000;
    private static final int CHANGE_TIMEOUT_MS = 20_000;

    /**
     * The outcome of one request, by broker ID.
     *
     * @param failures the reason for each broker without a response
     */
    record Responses<R>(SortedMap<Integer, R> received, SortedMap<Integer, String> failures) {}

    /** The brokers that can have kept files. A lost broker's directory never returns. */
    static List<Integer> all(MetadataImage image) {
        return image.brokers().values().stream()
                .filter(broker -> !broker.lost())
                .map(BrokerImage::id)
                .toList();
    }

    /** The sorted node IDs of brokers. */
    static List<String> names(MetadataImage image, Collection<Integer> ids) {
        return ids.stream()
                .map(id -> {
                    BrokerImage broker = image.brokers().get(id);
                    return broker == null ? "broker " + id : broker.nodeId();
                })
                .sorted()
                .toList();
    }

    Responses<SurveyKeptFiles.Response> survey(
            MetadataImage image, Collection<Integer> ids, SurveyKeptFiles.Request request) {
        return sendToAll(image, ids, request, () -> local.survey(request), SURVEY_TIMEOUT_MS);
    }

    Responses<ChangeKeptFiles.Response> change(
            MetadataImage image, Collection<Integer> ids, ChangeKeptFiles.Request request) {
        return sendToAll(image, ids, request, () -> local.change(request), CHANGE_TIMEOUT_MS);
    }

    /** Waits for a future that is certain to complete, and throws its failure. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MlogException(ErrorCode.NOT_READY, "the broker is stopping; retry later");
        } catch (ExecutionException e) {
            Throwable cause = MlogException.causeOf(e.getCause() == null ? e : e.getCause());
            throw cause instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(cause);
        }
    }

    /** Throws if a metadata command was rejected. */
    static CommandResult.Done done(CommandResult result) {
        return switch (result) {
            case CommandResult.Done done -> done;
            case CommandResult.Refused rejected -> throw rejected.toException();
        };
    }

    private <R extends RpcResponse> Responses<R> sendToAll(
            MetadataImage image,
            Collection<Integer> ids,
            RpcRequest<R> request,
            Supplier<CompletableFuture<R>> here,
            int timeoutMs) {
        Responses<R> responses = new Responses<>(new TreeMap<>(), new TreeMap<>());
        Map<Integer, CompletableFuture<R>> calls = new TreeMap<>();
        for (int id : ids) {
            BrokerImage broker = image.brokers().get(id);
            if (id == self) {
                calls.put(id, here.get().orTimeout(timeoutMs, TimeUnit.MILLISECONDS));
            } else if (broker == null || broker.fenced()) {
                responses.failures().put(id, "it is offline");
            } else {
                calls.put(id, client.call(LANE, Route.to(broker.rpcAddress()), request, timeoutMs));
            }
        }
        calls.forEach((id, call) -> {
            Optional<Throwable> failure =
                    await(call.handle((_, thrown) -> Optional.ofNullable(thrown)));
            if (failure.isEmpty()) {
                responses.received().put(id, call.join());
            } else {
                responses.failures().put(id, reason(MlogException.causeOf(failure.get())));
            }
        });
        return responses;
    }

    private static String reason(Throwable failure) {
        return switch (failure) {
            case MlogException known -> known.reason();
            case TimeoutException _ -> "it did not respond in time";
            default -> failure.toString();
        };
    }
}
