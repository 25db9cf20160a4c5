package io.mlog.broker.life;

import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FetchOffset;
import io.mlog.services.remote.RemoteOffsets;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Reads committed offsets of groups that other brokers coordinate, by asking those brokers. Any
 * thread; does not block.
 */
public final class RemoteCommittedOffsets implements RemoteOffsets {
    private static final int TIMEOUT_MS = 5_000;

    private final MetadataLog log;
    private final BrokerClient client;

    /** The brokers of the cluster that {@code log} describes. */
    public RemoteCommittedOffsets(MetadataLog log, BrokerClient client) {
        this.log = log;
        this.client = client;
    }

    @Override
    public CompletableFuture<OptionalLong> committed(
            int coordinator, String group, TopicPartition partition) {
        BrokerImage broker = log.image().brokers().get(coordinator);
        if (broker == null) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            "group '%s' is coordinated by broker %d, which is no longer registered"
                                    .formatted(group, coordinator)));
        }
        return client.call(
                        broker.rpcAddress(),
                        new FetchOffset.Request(partition.topic(), partition.partition(), group),
                        TIMEOUT_MS)
                .thenApply(FetchOffset.Response::offset);
    }
}
