package io.mlog.tiering.read;

import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.tiering.objects.RemotePointers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the offset gaps that a restore has not recorded, as below metadata version 11. A
 * controller searches each remote log once per broker incarnation, and only a log whose offsets
 * leave room for an unknown gap. The running step owns the queue, and otherwise the timer's thread.
 */
public final class GapSearch {
    private static final Logger LOG = LoggerFactory.getLogger(GapSearch.class);

    public static final long TICK_MS = 1000;
    private static final int PARTITIONS_PER_TICK = 10;

    private final RemotePointers pointers;
    private final Function<TopicIdPartition, WholeLog> logs;
    private final Executor workers;
    private final ArrayDeque<TopicIdPartition> waiting = new ArrayDeque<>();
    private CompletableFuture<?> step = CompletableFuture.completedFuture(null);
    private boolean planned;

    public GapSearch(
            RemotePointers pointers, Function<TopicIdPartition, WholeLog> logs, Executor workers) {
        this.pointers = pointers;
        this.logs = logs;
        this.workers = workers;
    }

    /** Starts the next step, unless one is running. Called only on the controller. */
    public void tick() {
        MetadataImage image = pointers.image();
        if (!planned && image.remote().restore().filter(RestoreState::finished).isPresent()) {
            planned = true;
            image.remote()
                    .logs()
                    .forEach((topic, all) ->
                            all.forEach((index, log) -> {
                                if (OffsetGap.records(log.gaps(), 0, log.end())
                                        >= RemoteLog.GAP_OFFSETS) {
                                    waiting.add(new TopicIdPartition(topic, index));
                                }
                            }));
        }
        if (step.isDone() && !waiting.isEmpty()) {
            step = CompletableFuture.runAsync(this::searchSome, workers);
        }
    }

    private void searchSome() {
        for (int left = Math.min(PARTITIONS_PER_TICK, waiting.size()); left > 0; left--) {
            TopicIdPartition id = waiting.remove();
            try {
                search(id);
            } catch (IOException | MlogException failure) {
                // The checks of the store and of its objects report the cause.
                LOG.debug("cannot read the offset gaps of {}: {}", id, failure.getMessage());
                waiting.add(id);
                return;
            }
        }
    }

    /** A commit can fail or be ignored, so a log is searched until that changes nothing. */
    private void search(TopicIdPartition id) throws IOException {
        MetadataImage image = pointers.image();
        RemoteLog log = image.remote().of(id);
        List<OffsetGap> found = gapsOf(id, log);
        found.removeIf(gap -> log.skipping(gap).equals(log));
        for (OffsetGap gap : found) {
            int epoch =
                    image.topic(id.topicId())
                            .orElseThrow()
                            .partitions()
                            .get(id.partition())
                            .leaderEpoch();
            var _ = pointers.commit(new RemoteChange.Skipped(id, epoch, gap));
        }
        if (!found.isEmpty()) {
            waiting.add(id);
        }
    }

    private List<OffsetGap> gapsOf(TopicIdPartition id, RemoteLog log) throws IOException {
        List<OffsetGap> gaps = new ArrayList<>();
        if (log.start() >= RemoteLog.EMPTY_START) {
            gaps.add(new OffsetGap(0, log.start() - log.start() % RemoteLog.EMPTY_START));
        }
        if (OffsetGap.records(log.gaps(), log.start(), log.end()) >= RemoteLog.GAP_OFFSETS) {
            logs.apply(id).download(log, RemoteLog.GAP_OFFSETS, batches -> add(batches, gaps));
        }
        return gaps;
    }

    private static void add(ByteBuffer batches, List<OffsetGap> gaps) {
        for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
            long from = BatchHeader.baseOffset(batches, at);
            long to = BatchHeader.lastOffset(batches, at) + 1;
            if (GapBatch.is(batches, at) && to - from >= RemoteLog.GAP_OFFSETS) {
                gaps.add(new OffsetGap(from, to));
            }
        }
    }
}
