package io.mlog.rpc;

import io.mlog.inspection.VolumeLookup;
import io.mlog.inspection.SearchStep;
import io.mlog.services.Services;
import io.mlog.inspection.NodeFindings;
import io.mlog.inspection.LedLogs;
import io.mlog.inspection.LagLookup;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.DescribeVolume;
import io.mlog.protocol.ListFindings;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.Search;
import io.mlog.services.Caller;
import io.mlog.services.LogSummary;
import io.mlog.services.MemoryBudget;
import java.time.InstantSource;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * Search, DescribeVolume, DescribeLag, DescribeLoad and ListFindings. They leave the event loop for
 * threads that exist only while there is work, one for each kind of it, so that a search does not
 * delay an overview. Those threads are never interrupted, which would close the files of a log.
 */
final class InspectionHandler {
    private static final int MAX_WAITING_SEARCHES = 8;
    private static final int MAX_WAITING_LOOKUPS = 64;

    private final Services services;
    private final InstantSource clock;
    private final LedLogs logs;
    private final MemoryBudget memory;
    private final Executor searches = thread("mlog-search", MAX_WAITING_SEARCHES);
    private final Executor lookups = thread("mlog-lookup", MAX_WAITING_LOOKUPS);
    private final Executor sums = thread("mlog-sums", MAX_WAITING_LOOKUPS);

    InspectionHandler(Services services, InstantSource clock, MemoryBudget memory) {
        this.memory = memory;
        this.services = services;
        this.clock = clock;
        this.logs = new LedLogs(services);
    }

    void addTo(RequestHandlers requests) {
        requests.on(
                        Search.Request.class,
                        on(searches, (request, _) -> new SearchStep(logs, request, memory).run()))
                .on(
                        DescribeVolume.Request.class,
                        on(lookups, (request, _) -> new VolumeLookup(logs, request).run()))
                .on(
                        DescribeLag.Request.class,
                        on(
                                lookups,
                                (request, caller) ->
                                        new LagLookup(logs, memory).run(request, caller)))
                .on(DescribeLoad.Request.class, on(sums, (_, caller) -> load(caller)))
                .on(
                        ListFindings.Request.class,
                        on(
                                sums,
                                (request, caller) ->
                                        new NodeFindings(services, request, clock.millis())
                                                .run(caller)));
    }

    private DescribeLoad.Response load(Caller caller) {
        return new DescribeLoad.Response(
                services.topics().metadata().topicsByName().values().stream()
                        .filter(topic -> caller.sees(topic.name()))
                        .map(this::load)
                        .toList());
    }

    private DescribeLoad.Topic load(TopicImage topic) {
        int led = 0;
        long records = 0;
        long written = 0;
        long bytes = 0;
        for (PartitionImage partition : topic.partitions()) {
            LogSummary log = logs.summary(topic, partition.partition()).orElse(null);
            if (log != null) {
                led++;
                records += Math.max(0, log.highWatermark() - log.logStartOffset());
                written += log.highWatermark();
                bytes += log.sizeBytes();
            }
        }
        return new DescribeLoad.Topic(
                topic.name(),
                topic.partitions().size(),
                topic.replicationFactor(),
                led,
                records,
                written,
                bytes);
    }

    private static <T> BiConsumer<T, Call> on(
            Executor thread, BiFunction<T, Caller, RpcResponse> work) {
        return (request, call) -> {
            Caller caller = call.caller();
            try {
                call.answerWhenDone(
                        CompletableFuture.supplyAsync(() -> work.apply(request, caller), thread),
                        answer -> answer);
            } catch (RejectedExecutionException full) {
                call.refuse(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "too many searches or lookups are pending on this broker; retry later");
            }
        };
    }

    private static Executor thread(String name, int maxWaiting) {
        return new ThreadPoolExecutor(
                0,
                1,
                5,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(maxWaiting),
                Thread.ofPlatform().daemon().name(name).factory());
    }
}
