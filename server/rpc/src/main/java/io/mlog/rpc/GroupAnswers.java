package io.mlog.rpc;

import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.Services;
import io.mlog.services.groups.CommittedOffset;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests about groups: any node takes them, and a node that does not coordinate the group
 * names the one that does. No state; any thread.
 */
final class GroupAnswers {
    private final Services services;

    GroupAnswers(Services services) {
        this.services = services;
    }

    /** Answers with the result, or its refusal. */
    <T> void answerWhenDone(
            Call call,
            String group,
            CompletableFuture<T> result,
            Function<? super T, ? extends RpcResponse> response) {
        CompletableFuture<RpcResponse> answer = result.thenApply(response);
        call.answerWhenDone(
                answer.exceptionallyCompose(failure -> refusal(call, group, failure)),
                told -> told);
    }

    /**
     * The group's committed offset, for a request that this broker must answer for another reason.
     * If another broker coordinates the group this broker asks it, since the client cannot be sent
     * to two brokers.
     */
    CompletableFuture<OptionalLong> committed(String group, TopicPartition partition) {
        return services.groups()
                .committed(group)
                .thenApply(all -> offsetOf(all.get(partition)))
                .exceptionallyCompose(failure ->
                        ofAnother(
                                group,
                                failure,
                                (broker, refusal) ->
                                        services.remoteOffsets()
                                                .committed(broker, group, partition)));
    }

    static OptionalLong offsetOf(@Nullable CommittedOffset committed) {
        return committed == null ? OptionalLong.empty() : OptionalLong.of(committed.offset());
    }

    private CompletableFuture<RpcResponse> refusal(Call call, String group, Throwable failure) {
        return ofAnother(
                group,
                failure,
                (broker, refusal) ->
                        CompletableFuture.completedFuture(elsewhere(call, broker, refusal)));
    }

    /** Handles a failure that names another broker as the group's coordinator. */
    private <T> CompletableFuture<T> ofAnother(
            String group,
            Throwable failure,
            BiFunction<Integer, MlogException, CompletableFuture<T>> then) {
        Throwable cause = MlogException.causeOf(failure);
        return cause instanceof MlogException refusal && refusal.code() == ErrorCode.NOT_COORDINATOR
                ? services.groups()
                        .coordinatorOf(group)
                        .thenCompose(broker -> then.apply(broker, refusal))
                : CompletableFuture.failedFuture(cause);
    }

    /** Never names this broker: it may be about to take over or to give up the group. */
    private ErrorResponse elsewhere(Call call, int coordinator, MlogException refusal) {
        AdvertisedNodes nodes =
                new AdvertisedNodes(services.broker(), services.topics().metadata(), call);
        Optional<HostPort> address =
                coordinator == services.broker().brokerId()
                        ? Optional.empty()
                        : nodes.address(coordinator);
        return address.map(where -> ErrorResponse.notCoordinator(refusal.reason(), where))
                .orElseGet(() -> ErrorResponse.of(refusal));
    }
}
