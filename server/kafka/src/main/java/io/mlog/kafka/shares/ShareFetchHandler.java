package io.mlog.kafka.shares;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.shares.ShareRequest.Limits;
import io.mlog.kafka.shares.ShareRequest.PartitionKey;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.services.Services;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.runtime.Timer;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.services.shares.AcquiredRecords;
import io.mlog.services.shares.ShareFetchCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/**
 * ShareFetch: applies the request's acknowledgements and acquires records from the partitions of
 * the session. It responds when the acknowledgements are stored and the fetch has ended.
 */
final class ShareFetchHandler implements ApiHandler<ShareRequest> {
    /** Clients repeat a failed fetch without a backoff, so the broker delays the error. */
    private static final int ERROR_DELAY_MS = 100;

    private final ApiVersionRange versions;
    private final Services services;
    private final KafkaLimits limits;
    private final Timer timer;
    private final ShareSessions sessions;
    private final Function<ShareSessions.Ended, CompletableFuture<?>> release;

    ShareFetchHandler(
            ApiVersionRange versions,
            Services services,
            KafkaLimits limits,
            Timer timer,
            ShareSessions sessions,
            Function<ShareSessions.Ended, CompletableFuture<?>> release) {
        this.versions = versions;
        this.services = services;
        this.limits = limits;
        this.timer = timer;
        this.sessions = sessions;
        this.release = release;
    }

    @Override
    public ApiVersionRange versions() {
        return versions;
    }

    @Override
    public ShareRequest parse(Readable request, short version) {
        return ShareRequest.read(request, ApiKeys.SHARE_FETCH, version);
    }

    @Override
    public void handle(ShareRequest request, Call call) {
        try {
            ShareCall share = new ShareCall(request, call, services);
            check(request);
            if (request.epoch() == ShareRequest.CLOSE) {
                close(share, call);
            } else {
                fetch(request, share, call);
            }
        } catch (ShareSessionLimitReachedException full) {
            reject(full, maxWaitMs(request), call);
        } catch (ApiException e) {
            reject(e, errorDelayMs(request), call);
        }
    }

    private void reject(ApiException error, int delayMs, Call call) {
        ShareFetchResponseData response =
                new ShareFetchResponseData()
                        .setErrorCode(Errors.forException(error).code())
                        .setErrorMessage(error.getMessage());
        call.waitsFor(after(delayMs, () -> call.guard(() -> call.reply(response)))::cancel);
    }

    private Timer.Cancellable after(int delayMs, Runnable task) {
        if (delayMs > 0) {
            return timer.after(delayMs, task);
        }
        task.run();
        return () -> {};
    }

    private int maxWaitMs(ShareRequest request) {
        return Math.clamp(request.limits().maxWaitMs(), 0, limits.maxFetchWaitMs());
    }

    private int errorDelayMs(ShareRequest request) {
        return Math.min(ERROR_DELAY_MS, maxWaitMs(request));
    }

    private static void check(ShareRequest request) {
        Limits asked = request.limits();
        if (request.renews() && !asked.areZero()) {
            throw Errors.INVALID_REQUEST.exception(
                    "a request that renews locks must have 0 for its wait time and its limits");
        }
        if (asked.acquireMode() < 0 || asked.acquireMode() > Limits.RECORD_LIMIT) {
            throw Errors.INVALID_REQUEST.exception(
                    "the acquire mode " + asked.acquireMode() + " is unknown");
        }
    }

    private void close(ShareCall share, Call call) {
        ShareSessions.Ended session = sessions.close(share.member());
        ShareFetchAnswer answer = new ShareFetchAnswer(share, call, services);
        var acknowledged =
                share.acknowledge().thenCombine(release.apply(session), (outcomes, _) -> outcomes);
        var _ =
                acknowledged.thenAccept(
                        outcomes -> call.guard(() -> answer.send(outcomes, List.of())));
    }

    private void fetch(ShareRequest request, ShareCall share, Call call) {
        Interruption interruption = new Interruption();
        List<PartitionKey> keys =
                sessions.fetch(share.member(), request, call.connection(), interruption);
        call.waitsFor(interruption::run);
        ShareFetchAnswer answer = new ShareFetchAnswer(share, call, services);
        List<TopicPartition> partitions = request.renews() ? List.of() : answer.resolve(keys);
        var acknowledged = share.acknowledge();
        CompletableFuture<List<AcquiredRecords>> fetched = new CompletableFuture<>();
        WaitingFetch waiting =
                acquire(request, command(request, share, call, partitions), share, fetched);
        interruption.until(
                fetched,
                () -> {
                    waiting.cancel();
                    fetched.complete(List.of());
                });
        var _ =
                acknowledged.thenAcceptBoth(
                        fetched,
                        (outcomes, results) ->
                                call.guard(() ->
                                        answer.send(
                                                outcomes,
                                                ifStillAllowed(share, partitions, results))));
    }

    /**
     * The next request gets the error. In this response, it would make the client report its stored
     * acknowledgements as failed.
     */
    private static List<AcquiredRecords> ifStillAllowed(
            ShareCall share, List<TopicPartition> partitions, List<AcquiredRecords> results) {
        if (share.isStillAllowed(partitions)) {
            return results;
        }
        results.forEach(each -> releaseUndelivered(share, each));
        return List.of();
    }

    private WaitingFetch acquire(
            ShareRequest request,
            ShareFetchCommand command,
            ShareCall share,
            CompletableFuture<List<AcquiredRecords>> fetched) {
        int errorDelayMs = errorDelayMs(request);
        if (command.partitions().isEmpty()) {
            return after(errorDelayMs, () -> fetched.complete(List.of()))::cancel;
        }
        return share.shares()
                .fetch(
                        command,
                        results ->
                                after(
                                        onlyErrors(results) ? errorDelayMs : 0,
                                        () -> completeOrRelease(share, fetched, results)));
    }

    private static boolean onlyErrors(List<AcquiredRecords> results) {
        return !results.isEmpty()
                && results.stream().allMatch(each -> each.error() != ErrorCode.NONE);
    }

    private static void completeOrRelease(
            ShareCall share,
            CompletableFuture<List<AcquiredRecords>> fetched,
            List<AcquiredRecords> results) {
        if (!fetched.complete(results)) {
            results.forEach(each -> releaseUndelivered(share, each));
        }
    }

    /** Nothing waits for the result: after a failure the locks expire. */
    private static void releaseUndelivered(ShareCall share, AcquiredRecords acquired) {
        acquired.records().release();
        List<Acknowledgement> releases =
                acquired.ranges().stream()
                        .map(each ->
                                Acknowledgement.of(
                                                each.firstOffset(),
                                                each.lastOffset(),
                                                Acknowledgement.RELEASE)
                                        .asUndelivered())
                        .toList();
        if (!releases.isEmpty()) {
            var _ =
                    share.shares()
                            .acknowledge(
                                    share.member().group(),
                                    share.member().id(),
                                    acquired.partition(),
                                    releases,
                                    true);
        }
    }

    private ShareFetchCommand command(
            ShareRequest request, ShareCall share, Call call, List<TopicPartition> partitions) {
        Limits asked = request.limits();
        int mostBytes =
                call.connection().throttle().fetchBytes(call.clientId(), limits.maxFetchBytes());
        return new ShareFetchCommand(
                share.member().group(),
                share.member().id(),
                partitions,
                maxWaitMs(request),
                Math.clamp(asked.minBytes(), 0, mostBytes),
                Math.clamp(asked.maxBytes(), 0, mostBytes),
                asked.maxRecords(),
                asked.batchSize(),
                asked.acquireMode() == Limits.RECORD_LIMIT,
                request.epoch() == ShareRequest.OPEN,
                () -> share.isStillAllowed(partitions),
                call.caller().principal());
    }

    /** Ends a waiting fetch early. The session keeps it, so it forgets a fetch that has ended. */
    private static final class Interruption implements Runnable {
        private volatile Runnable action = () -> {};
        private volatile boolean wanted;

        void until(CompletableFuture<?> ended, Runnable interrupt) {
            action = interrupt;
            var _ = ended.thenRun(() -> action = () -> {});
            if (wanted) {
                run();
            }
        }

        @Override
        public void run() {
            wanted = true;
            action.run();
        }
    }
}
