package io.mlog.broker.undelete;

import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.ReadKeptFiles;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.topics.KeptFiles;
import io.mlog.storage.undelete.KeptRangeCopy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Copies the ranges of a retention entry that only other brokers have kept, and serves their
 * copies. Blocks. One thread copies, with one chunk in memory; any thread reads.
 */
final class RetentionCopies {
    private static final int READ_TIMEOUT_MS = 10_000;

    private final FeatureContext broker;
    private final KeptRetention keptRetention;
    private final Lane lane;

    RetentionCopies(FeatureContext broker, KeptRetention keptRetention) {
        this.broker = broker;
        this.keptRetention = keptRetention;
        this.lane =
                Lane.json(
                                "kept-copy",
                                Math.clamp(broker.memory().totalBytes() / 8, 8 << 20, 1 << 30))
                        .withRetries();
    }

    KeptFiles.Chunk read(TopicIdPartition partition, long offset, int position) throws IOException {
        try (WorkMemory room = new WorkMemory(broker.memory(), READ_TIMEOUT_MS)) {
            KeptRangeCopy.Chunk chunk =
                    keptRetention.copyOf(partition).read(offset, position, room);
            return new KeptFiles.Chunk(chunk.batches(), chunk.nextPosition(), chunk.newestMs());
        }
    }

    /** Makes this broker's copies. A failure counts only if no other source has the offsets. */
    void copy(TopicId id, List<ReturnPlan.Copy> copies) throws IOException {
        Map<Integer, List<ReturnPlan.Copy>> byPartition =
                copies.stream()
                        .filter(copy -> copy.holder() == broker.self().brokerId())
                        .collect(Collectors.groupingBy(ReturnPlan.Copy::partition));
        for (List<ReturnPlan.Copy> ofPartition : byPartition.values()) {
            List<ReturnPlan.Copy> failed = new ArrayList<>();
            for (ReturnPlan.Copy copy : ofPartition) {
                try {
                    copy(id, copy);
                } catch (IOException _) {
                    failed.add(copy);
                }
            }
            for (ReturnPlan.Copy copy : failed) {
                copy(id, copy);
            }
        }
    }

    private void copy(TopicId id, ReturnPlan.Copy copy) throws IOException {
        TopicIdPartition target = new TopicIdPartition(id, copy.partition());
        keptRetention
                .copyOf(target)
                .fill(
                        copy.from(),
                        copy.to(),
                        (offset, position) ->
                                fetch(
                                        copy.source(),
                                        new ReadKeptFiles.Request(
                                                id, copy.partition(), offset, position)),
                        change -> keptRetention.change(target, change));
    }

    private KeptRangeCopy.Chunk fetch(int source, ReadKeptFiles.Request request)
            throws IOException {
        BrokerImage other = broker.log().image().brokers().get(source);
        if (other == null || other.fenced()) {
            throw new IOException("broker %d is offline".formatted(source));
        }
        try {
            ReadKeptFiles.Response response =
                    broker.client()
                            .call(lane, Route.to(other.rpcAddress()), request, READ_TIMEOUT_MS)
                            .join();
            Bytes bytes = response.batches();
            return new KeptRangeCopy.Chunk(
                    ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length()).slice(),
                    response.nextPosition(),
                    response.newestMs());
        } catch (CompletionException failure) {
            throw new IOException(
                    "cannot copy partition %d from %s: %s"
                            .formatted(
                                    request.partition(),
                                    other.nodeId(),
                                    MlogException.causeOf(failure).getMessage()));
        }
    }
}
