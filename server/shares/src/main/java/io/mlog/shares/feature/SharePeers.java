package io.mlog.shares.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.model.TopicPartition;
import io.mlog.shares.cluster.Peers;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** The lanes of share groups. Any thread. */
record SharePeers(BrokerClient client, Supplier<MetadataImage> metadata) implements Peers {
    private static final Lane STATE = lane("share-state");
    private static final Lane DEAD_LETTERS = lane("share-dead-letters");
    private static final Lane OFFSETS = lane("share-offsets").withRetries();

    /** The other broker gives up a write after 5 s, and then responds. */
    private static final long TIMEOUT_MS = 6_000;

    @Override
    public CompletableFuture<ByteBuffer> exchange(
            TopicPartition partition, Peers.Purpose purpose, IntFunction<ByteBuffer> frame) {
        Lane lane =
                switch (purpose) {
                    case STATE -> STATE;
                    case DEAD_LETTERS -> DEAD_LETTERS;
                    case OFFSETS -> OFFSETS;
                };
        int orderingKey = purpose == Peers.Purpose.STATE ? partition.partition() : 0;
        return client.send(
                lane,
                Route.toLeader(metadata, partition),
                PeerRequest.undecoded(lane.name(), OptionalInt.of(orderingKey), TIMEOUT_MS, frame));
    }

    private static Lane lane(String name) {
        return Lane.kafka(name, "mlog-share-peers", 8 << 20);
    }
}
