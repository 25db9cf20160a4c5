package io.mlog.shares.cluster;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.kafka.api.PeerFrame;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Finds the leaders of partitions, and sends requests to those on other brokers. Any thread. */
public final class Leaders {
    /** The lanes below these belong to the partitions of the state topic. */
    public static final int DEAD_LETTER_LANE = 100;

    public static final int OFFSETS_LANE = 101;

    private static final String CLIENT_ID = "mlog-shares";

    private final ShareContext broker;
    private final AtomicInteger correlationIds = new AtomicInteger();

    public Leaders(ShareContext broker) {
        this.broker = broker;
    }

    /** Whether this broker leads the partition, according to the metadata. */
    public boolean isHere(TopicPartition partition) {
        return leaderOf(partition) == broker.brokerId();
    }

    private int leaderOf(TopicPartition partition) {
        return broker.image()
                .partition(partition)
                .map(PartitionImage::leader)
                .orElse(PartitionImage.NO_LEADER);
    }

    /**
     * Sends a request to the partition's leader. Fails with a retriable {@link MlogException} if
     * there is no leader or no response.
     *
     * @param emptyResponse creates the message into which the response is read
     */
    public <R extends ApiMessage> CompletableFuture<R> send(
            TopicPartition partition,
            int lane,
            ApiMessage request,
            short version,
            Supplier<R> emptyResponse) {
        BrokerImage leader = broker.image().brokers().get(leaderOf(partition));
        if (leader == null) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.LEADER_NOT_AVAILABLE, partition + " has no leader"));
        }
        int id = correlationIds.incrementAndGet();
        ApiKeys api = ApiKeys.forId(request.apiKey());
        return broker.peers()
                .exchange(
                        leader.rpcAddress(),
                        lane,
                        PeerFrame.request(CLIENT_ID, id, request, version))
                .thenApply(frame -> {
                    R response = emptyResponse.get();
                    response.read(PeerFrame.answer(api, version, id, frame), version);
                    return response;
                });
    }
}
