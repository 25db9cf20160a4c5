package io.mlog.shares.cluster;

import io.mlog.model.MlogException;
import io.mlog.services.records.OffsetWanted;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.server.util.PartitionMetadataClient;

/** The high watermarks from which the group coordinator computes a share group's lag. */
public final class EndOffsets implements PartitionMetadataClient {
    private static final short VERSION = 7;

    private final ShareContext broker;
    private final Leaders leaders;

    public EndOffsets(ShareContext broker, Leaders leaders) {
        this.broker = broker;
        this.leaders = leaders;
    }

    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> partitions) {
        Map<TopicPartition, CompletableFuture<OffsetResponse>> offsets = new HashMap<>();
        for (TopicPartition each : partitions) {
            var partition = new io.mlog.model.TopicPartition(each.topic(), each.partition());
            CompletableFuture<OffsetResponse> found =
                    leaders.isHere(partition) ? local(partition) : remote(partition);
            offsets.put(each, found.exceptionally(EndOffsets::failed));
        }
        return offsets;
    }

    private CompletableFuture<OffsetResponse> local(io.mlog.model.TopicPartition partition) {
        return broker.records()
                .findOffset(partition, new OffsetWanted.Latest())
                .thenApply(found -> new OffsetResponse(found.offset(), Errors.NONE));
    }

    private CompletableFuture<OffsetResponse> remote(io.mlog.model.TopicPartition partition) {
        ListOffsetsPartition latest =
                new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
        ListOffsetsRequestData request =
                new ListOffsetsRequestData()
                        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                        .setTopics(
                                List.of(
                                        new ListOffsetsTopic()
                                                .setName(partition.topic())
                                                .setPartitions(List.of(latest))));
        return leaders.send(
                        partition,
                        Peers.Purpose.OFFSETS,
                        request,
                        VERSION,
                        ListOffsetsResponseData::new)
                .thenApply(response -> response.topics().getFirst().partitions().getFirst())
                .thenApply(found ->
                        new OffsetResponse(found.offset(), Errors.forCode(found.errorCode())));
    }

    private static OffsetResponse failed(Throwable failure) {
        return new OffsetResponse(
                -1,
                MlogException.causeOf(failure) instanceof MlogException known
                        ? Errors.forCode(known.code().kafkaCode())
                        : Errors.UNKNOWN_SERVER_ERROR);
    }

    @Override
    public void close() {}
}
