package io.mlog.broker.history;

import io.mlog.config.ConsoleMode;
import io.mlog.features.FeatureContext;
import io.mlog.groups.feature.ConsumerGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.Feature;
import io.mlog.services.cluster.HistoryService;
import io.mlog.services.groups.GroupService;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.security.Caller;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples this broker every 30 seconds, on a thread that exists only while it has work. That thread
 * owns the samples, and is never interrupted, which would close the files of a log. A broker with
 * {@code console=off} takes no samples. Any thread; does not block.
 */
public final class History implements HistoryService, Feature {
    private static final Logger LOG = LoggerFactory.getLogger(History.class);
    private static final int MAX_WAITING = 32;

    /** The first sample waits at least this long, so that it does not slow down the start. */
    private static final long MIN_DELAY_MS = 5000;

    private final Sources sources;
    private final boolean enabled;
    private final long startedMs;
    private final ExecutorService thread;
    private final AtomicBoolean sampling = new AtomicBoolean();
    private @Nullable Sampler sampler;

    /**
     * What is measured.
     *
     * @param coordinates whether this broker has started a group coordinator
     */
    record Sources(
            FeatureContext broker,
            RequestMetrics requests,
            BooleanSupplier coordinates,
            GroupService groups,
            InstantSource clock) {}

    /** Schedules the first sample. */
    public History(FeatureContext broker, RequestMetrics requests, ConsumerGroups groups) {
        sources =
                new Sources(
                        broker,
                        requests,
                        groups::coordinates,
                        groups.service(),
                        InstantSource.system());
        thread = sources.broker().workers().bounded("mlog-history-", 1, MAX_WAITING, OnFailure.LOG);

        this.startedMs = sources.broker().timer().nowMs();
        this.enabled = sources.broker().config().network().console() != ConsoleMode.OFF;
        if (enabled) {
            schedule();
        }
    }

    /** Samples are taken at the ends of the intervals, which all brokers share. */
    private void schedule() {
        int stepMs = Period.HOUR.stepMs;
        long untilEndMs = (long) stepMs - Math.floorMod(sources.clock().millis(), stepMs);
        sources.broker()
                .timer()
                .after(untilEndMs < MIN_DELAY_MS ? untilEndMs + stepMs : untilEndMs, this::tick);
    }

    private void tick() {
        if (sampling.compareAndSet(false, true)) {
            try {
                thread.execute(this::sample);
            } catch (RejectedExecutionException busy) {
                sampling.set(false); // The next sample covers this interval too.
            }
        }
        schedule();
    }

    private void sample() {
        try {
            sampler().sampleAll();
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.warn("the history for the console's charts could not be sampled", e);
            }
        } finally {
            sampling.set(false);
        }
    }

    private Sampler sampler() {
        if (sampler == null) {
            sampler = new Sampler(sources, startedMs);
            sources.broker().memory().onShortage(MemoryKind.HISTORY, this::returnMemory);
        }
        return sampler;
    }

    private void returnMemory() {
        try {
            thread.execute(() -> sampler().shrink());
        } catch (RejectedExecutionException busy) {
            // The next sample evicts too.
        }
    }

    @Override
    public CompletableFuture<Timeline> read(Selection selection, Caller caller) {
        if (!enabled) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.INVALID_REQUEST,
                            "this broker records no history, because it has console=off"));
        }
        return onThread(() -> sampler().read(selection, caller));
    }

    @Override
    public CompletableFuture<List<GroupTotal>> lags(Optional<String> topic, Caller caller) {
        return onThread(() -> {
            List<GroupTotal> totals = new ArrayList<>();
            new LagWalk(
                            sources,
                            name -> topic.map(name::equals).orElse(true) && caller.sees(name),
                            sum -> totals.add(sum.total()))
                    .run(group -> caller.may(Operation.DESCRIBE, ResourceType.GROUP, group));
            return totals;
        });
    }

    private <T> CompletableFuture<T> onThread(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, thread);
        } catch (RejectedExecutionException busy) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "too many history requests are pending on this broker; retry later"));
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
