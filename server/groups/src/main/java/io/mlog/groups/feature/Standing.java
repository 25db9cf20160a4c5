package io.mlog.groups.feature;

import io.mlog.services.runtime.Timer;
import io.mlog.services.topics.TopicService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Checks that this broker's coordinator is still the present one. A coordinator that is cut off
 * from the cluster cannot know: its successor may have taken newer commits already, so its offsets
 * may be outdated. Commits need no such check, since they wait for other replicas.
 *
 * <p>The check is a barrier of the metadata log, whose leader confirms with a majority. Callers
 * that come during a check share the next one. Any thread.
 */
final class Standing {
    /** After this time the client is told to send its request again. */
    static final long WAIT_MS = 2_000;

    /**
     * When checks have failed for so long, clients are told to look for the coordinator elsewhere.
     * A slow controller or an election takes much less.
     */
    static final long ISOLATED_MS = 30_000;

    /**
     * Failures that are further apart belong to different outages: clients retry within seconds.
     */
    private static final long SAME_OUTAGE_MS = 15_000;

    /** The result of a check. */
    enum Verdict {
        /** The coordinator knows every leadership that was decided before the check. */
        KNOWN,
        /** The check did not end in time. */
        UNDECIDED,
        /** No check has succeeded for {@link #ISOLATED_MS}. */
        ISOLATED
    }

    private final Supplier<CompletableFuture<Long>> barrier;
    private final TopicService topics;
    private final LocalCoordinator local;
    private final Timer timer;
    private boolean failing; // guarded by this
    private long failingSinceMs; // guarded by this
    private long lastFailureMs; // guarded by this

    /**
     * Checks {@code local}.
     *
     * @param barrier catches up with the metadata, see {@link
     *     io.mlog.core.metadata.command.MetadataLog#barrier}
     */
    Standing(
            Supplier<CompletableFuture<Long>> barrier,
            TopicService topics,
            LocalCoordinator local,
            Timer timer) {
        this.barrier = barrier;
        this.topics = topics;
        this.local = local;
        this.timer = timer;
    }

    /** Checks; the future does not fail. */
    CompletableFuture<Verdict> check() {
        if (isAlone()) {
            return CompletableFuture.completedFuture(Verdict.KNOWN);
        }
        long begunMs = timer.nowMs();
        CompletableFuture<Boolean> known =
                barrier.get()
                        .thenCompose(index -> topics.leadersApplied(index, WAIT_MS))
                        .thenCompose(index -> local.told())
                        .handle((told, failure) -> failure == null);
        Timer.Cancellable end = timer.after(WAIT_MS, () -> known.complete(false));
        return known.thenApply(success -> {
            end.cancel();
            return verdict(success, begunMs);
        });
    }

    private synchronized Verdict verdict(boolean success, long begunMs) {
        if (success) {
            failing = false;
            return Verdict.KNOWN;
        }
        if (!failing || begunMs - lastFailureMs > SAME_OUTAGE_MS) {
            failing = true;
            failingSinceMs = begunMs;
        }
        lastFailureMs = timer.nowMs();
        return lastFailureMs - failingSinceMs >= ISOLATED_MS ? Verdict.ISOLATED : Verdict.UNDECIDED;
    }

    /**
     * No other broker can coordinate; so offsets can be read even when the metadata cannot be
     * written.
     */
    private boolean isAlone() {
        return topics.metadata().brokers().size() < 2;
    }
}
