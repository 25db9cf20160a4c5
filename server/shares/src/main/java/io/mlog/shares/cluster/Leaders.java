package io.mlog.shares.cluster;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.kafka.api.PeerFrame;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Finds the leaders of partitions, and sends requests to those on other brokers. Any thread. */
public final class Leaders {
    private static final String CLIENT_ID = "mlog-shares";

    private final ShareContext broker;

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
            Peers.Purpose purpose,
            ApiMessage request,
            short version,
            Supplier<R> emptyResponse) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        return broker.peers()
                .exchange(
                        partition,
                        purpose,
                        id -> PeerFrame.request(CLIENT_ID, id, request, version))
                .thenApply(frame -> {
                    int id = frame.getInt(frame.position());
                    R response = emptyResponse.get();
                    response.read(PeerFrame.answer(api, version, id, frame), version);
                    return response;
                });
    }
}
