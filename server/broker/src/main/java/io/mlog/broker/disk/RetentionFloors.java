package io.mlog.broker.disk;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.KeptStep.Floor;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.model.TopicId;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.RecordErasure;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Records in the retention entries which records were deleted for good. A replica that was offline
 * would otherwise keep them along with what the shortened retention has removed. Any thread; does
 * not block.
 */
public final class RetentionFloors implements Feature, RecordErasure {
    private static final Retry RETRY = Retry.every(1000);

    private final MetadataLog log;
    private final HostedPartitions hosted;
    private final Timer timer;
    private volatile Map<TopicId, TopicId> known = Map.of();
    private volatile boolean closed;

    public RetentionFloors(MetadataLog log, HostedPartitions hosted, Timer timer) {
        this.log = log;
        this.hosted = hosted;
        this.timer = timer;
    }

    /**
     * A leader has not applied the retention of a new entry yet. Everything below its log start
     * offset was therefore deleted before.
     */
    @Override
    public void published(MetadataImage image) {
        Map<TopicId, TopicId> before = known;
        Map<TopicId, TopicId> entries = image.kept().retentions();
        known = entries;
        if (before.entrySet().containsAll(entries.entrySet())) {
            return;
        }
        List<Floor> floors = new ArrayList<>();
        for (Partition partition : hosted.all()) {
            TopicId entry = entries.get(partition.topicId());
            if (entry != null
                    && !entry.equals(before.get(partition.topicId()))
                    && partition.leadsNow()) {
                floors.add(floor(partition, partition.tiered().startOffset()));
            }
        }
        commitUntilDone(floors);
    }

    @Override
    public CompletableFuture<Void> eraseBelow(Partition partition, long offset) {
        return commit(List.of(floor(partition, offset)));
    }

    private static Floor floor(Partition partition, long offset) {
        return new Floor(partition.topicId(), partition.name().partition(), offset);
    }

    private void commitUntilDone(List<Floor> floors) {
        List<Floor> due = floors.stream().filter(this::isDue).toList();
        if (!due.isEmpty() && !closed) {
            var _ =
                    commit(due.subList(0, Math.min(due.size(), MetadataLimits.CHANGES_AT_ONCE)))
                            .whenComplete((_, failure) ->
                                    timer.after(
                                            failure == null ? 0 : RETRY.delayMs(1),
                                            () -> commitUntilDone(due)));
        }
    }

    private CompletableFuture<Void> commit(List<Floor> floors) {
        if (floors.stream().noneMatch(this::isDue)) {
            return CompletableFuture.completedFuture(null);
        }
        return log.submit(new MetadataCommand.ChangeKept(new KeptStep.Erase(floors)))
                .thenAccept(result -> {
                    if (result instanceof CommandResult.Refused rejected) {
                        throw rejected.toException();
                    }
                });
    }

    private boolean isDue(Floor floor) {
        return log.image().kept().retentionOf(floor.topic()).map(KeptTopic::cause).orElse(null)
                        instanceof KeptTopic.Retention retention
                && retention.floor(floor.partition()) < floor.offset();
    }

    @Override
    public void close() {
        closed = true;
    }
}
