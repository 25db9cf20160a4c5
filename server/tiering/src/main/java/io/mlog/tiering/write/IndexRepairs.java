package io.mlog.tiering.write;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.partitions.Partition;
import io.mlog.partitions.TieredLog;
import io.mlog.partitions.TieredLog.Missing;
import io.mlog.storage.file.FileStore;
import io.mlog.tiering.read.ChunkCache;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs and commits an {@link IndexRebuild} for each manifest or page that the {@link ObjectAudit}
 * has found lost, one at a time. The audit also ends the finding. Its state is changed on the
 * timer's thread.
 */
public final class IndexRepairs {
    private static final Logger LOG = LoggerFactory.getLogger(IndexRepairs.class);

    /**
     * {@code Retry} is not used, because the delay depends on the error and the duration of the
     * attempt.
     */
    private static final long RETRY_MS = 10_000;

    /** An attempt reads every footer, and only an operator can add the evidence that it lacks. */
    private static final long NO_CHAIN_RETRY_MS = 300_000;

    /** The pause after a failed attempt is at least this many times as long as that attempt. */
    private static final int PAUSE_FACTOR = 10;

    private final Uploader.Context context;
    private final Executor workers;
    private final FileStore files;
    private final ChunkCache cache;
    private final Map<Partition, Outcome> outcomes = new ConcurrentHashMap<>();
    private boolean busy;

    /**
     * Why the manifest or page with this key was not rebuilt.
     *
     * @param lostEnd see {@link NoChainException#lostEnd}
     */
    record Failure(String key, String problem, long lostEnd) {}

    /** It applies until the lost object or the start of the remote log changes. */
    private record Outcome(String key, long start, long retryAtMs, @Nullable Failure failure) {}

    /** The {@code cache} provides a temporary file among the {@code files}. */
    public IndexRepairs(
            Uploader.Context context, Executor workers, FileStore files, ChunkCache cache) {
        this.context = context;
        this.workers = workers;
        this.files = files;
        this.cache = cache;
    }

    /** Starts the next rebuild, unless one is running. */
    public void tick() {
        outcomes.keySet().removeIf(partition -> outcome(partition).isEmpty());
        for (Partition partition : context.hosted().all()) {
            if (busy) {
                return;
            }
            int epoch = partition.tiered().indexRebuildEpoch();
            if (epoch >= 0
                    && outcome(partition)
                            .filter(last -> context.timer().nowMs() < last.retryAtMs)
                            .isEmpty()) {
                partition.tiered().missing().ifPresent(lost -> start(partition, epoch, lost));
            }
        }
    }

    /** Any thread. */
    Optional<Failure> failure(Partition partition) {
        return outcome(partition).map(Outcome::failure);
    }

    private Optional<Outcome> outcome(Partition partition) {
        TieredLog log = partition.tiered();
        return Optional.ofNullable(outcomes.get(partition))
                .filter(last -> log.indexRebuildEpoch() >= 0 && last.start == log.remote().start())
                .filter(last -> log.missing().filter(it -> it.key().equals(last.key)).isPresent());
    }

    private void start(Partition partition, int leaderEpoch, Missing lost) {
        busy = true;
        long startedMs = context.timer().nowMs();
        long start = partition.tiered().remote().start();
        workers.execute(() -> {
            try {
                Optional<RemoteLog> rebuilt =
                        new IndexRebuild(context, files, cache, partition.tiered(), leaderEpoch)
                                .run(lost.from());
                Runnable ended = () -> end(partition, lost, start, RETRY_MS, null);
                rebuilt.ifPresentOrElse(log -> commit(partition, lost, log, ended), ended);
            } catch (IOException | RuntimeException error) {
                long pauseMs =
                        Math.max(
                                error instanceof NoChainException ? NO_CHAIN_RETRY_MS : RETRY_MS,
                                PAUSE_FACTOR * (context.timer().nowMs() - startedMs));
                end(partition, lost, start, pauseMs, describe(lost, error));
            }
        });
    }

    private Failure describe(Missing lost, Exception error) {
        String problem =
                error instanceof IOException
                        ? String.valueOf(error.getMessage())
                        : error.toString();
        if (!(error instanceof NoChainException noChain)) {
            return new Failure(lost.key(), problem, -1);
        }
        return context.pointers().image().remote().restore().isPresent()
                ? new Failure(
                        lost.key(),
                        problem + " (a rebuild cannot use the objects from before the restore)",
                        -1)
                : new Failure(lost.key(), problem, noChain.lostEnd());
    }

    /** The change does not apply if an upload or another leader has come first. */
    private void commit(Partition partition, Missing lost, RemoteLog rebuilt, Runnable ended) {
        TieredLog log = partition.tiered();
        var _ =
                context.pointers()
                        .commit(new RemoteChange.Uploaded(log.id(), rebuilt))
                        .whenComplete((_, _) -> {
                            if (log.remote().version().equals(rebuilt.version())) {
                                context.objects().countRepair();
                                LOG.warn(
                                        "the missing or corrupt object {} of {} was rebuilt from the data objects",
                                        lost.key(),
                                        log.name());
                            }
                            ended.run();
                        });
    }

    private void end(
            Partition partition,
            Missing lost,
            long start,
            long pauseMs,
            @Nullable Failure failure) {
        context.timer()
                .after(
                        0,
                        () -> {
                            if (failure != null
                                    && !failure(partition).equals(Optional.of(failure))) {
                                LOG.warn(
                                        "the object {} of {} cannot be rebuilt from the data objects (will retry): {}",
                                        lost.key(),
                                        partition.name(),
                                        failure.problem);
                            }
                            long retryAtMs = context.timer().nowMs() + pauseMs;
                            outcomes.put(
                                    partition, new Outcome(lost.key(), start, retryAtMs, failure));
                            busy = false;
                            tick();
                        });
    }
}
