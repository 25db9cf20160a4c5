package io.mlog.features.client;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.function.Supplier;

/** Chooses the broker for each attempt of a request. Any thread; does not block. */
@FunctionalInterface
public interface Route {
    /**
     * The client port of the broker.
     *
     * @throws MlogException if no broker can take the request now
     */
    HostPort address();

    /** Always the same broker. */
    static Route to(HostPort address) {
        return () -> address;
    }

    /** The current leader of the partition; LEADER_NOT_AVAILABLE if it has none. */
    static Route toLeader(Supplier<MetadataImage> metadata, TopicPartition partition) {
        return () -> {
            MetadataImage image = metadata.get();
            return image.partition(partition)
                    .map(found -> image.brokers().get(found.leader()))
                    .orElseThrow(() ->
                            new MlogException(
                                    ErrorCode.LEADER_NOT_AVAILABLE, partition + " has no leader"))
                    .rpcAddress();
        };
    }
}
