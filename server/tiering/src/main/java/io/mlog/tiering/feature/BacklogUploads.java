package io.mlog.tiering.feature;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.RemoteImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.Partition;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Uploads the {@link RemoteImage#backlogs} of the led partitions without delay, and then removes
 * them from the metadata. Owned by the thread of the broker's timer.
 */
final class BacklogUploads {
    private static final int MOST_PER_COMMAND = 2000;

    private final FeatureContext broker;
    private final LocalUploads local;

    /** The log end offset when each backlog was first seen. */
    private Map<Backlog, Long> ends = Map.of();

    private CompletableFuture<?> submitted = CompletableFuture.completedFuture(null);

    private record Backlog(TopicIdPartition partition, int leaderEpoch, long sinceIndex) {}

    BacklogUploads(FeatureContext broker, LocalUploads local) {
        this.broker = broker;
        this.local = local;
    }

    void tick() {
        MetadataImage image = broker.log().image();
        if (image.remote().backlogs().isEmpty()) {
            ends = Map.of();
            return;
        }
        Map<Backlog, Long> next = new HashMap<>();
        Map<TopicIdPartition, Long> uploaded = new HashMap<>();
        for (Partition partition : broker.hosted().all()) {
            TopicIdPartition id = partition.tiered().id();
            Long sinceIndex = image.remote().backlogs().get(id);
            int epoch = partition.writer().leaderEpoch();
            if (sinceIndex == null
                    || image.partition(partition.name())
                            .filter(each -> each.leaderEpoch() == epoch)
                            .isEmpty()) {
                continue;
            }
            Backlog backlog = new Backlog(id, epoch, sinceIndex);
            long end = ends.getOrDefault(backlog, partition.log().logEndOffset());
            next.put(backlog, end);
            if (LocalUploads.firstWaiting(partition) < end) {
                local.want(id, end);
            } else if (uploaded.size() < MOST_PER_COMMAND) {
                uploaded.put(id, sinceIndex);
            }
        }
        ends = next;
        if (!uploaded.isEmpty() && submitted.isDone()) {
            submitted = broker.log().submit(new MetadataCommand.EndBacklogs(uploaded));
        }
    }
}
