package io.mlog.kafka.records;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.RecordService;
import io.mlog.services.topics.TopicService;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.message.FetchRequestData;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the replica for a consumer that has named its rack ({@code client.rack}, KIP-392): the
 * leader if it is in that rack or no in-sync replica is, otherwise an in-sync replica in that rack
 * that has the offset. Thread-safe; its only state is the number of bytes that followers have
 * served.
 */
final class PreferredReadReplica {
    private final RecordService records;
    private final TopicService topics;
    private final BrokerService broker;
    private final LongAdder followerBytes = new LongAdder();

    PreferredReadReplica(RecordService records, TopicService topics, BrokerService broker) {
        this.records = records;
        this.topics = topics;
        this.broker = broker;
    }

    /** Whether a follower may serve the consumer. */
    static boolean tellsRack(FetchRequestData request) {
        return !request.rackId().isEmpty();
    }

    /** The broker to read from instead of this one, which leads. */
    Optional<Integer> better(String rack, PartitionFetch wanted) {
        if (rack.isEmpty()) {
            return Optional.empty();
        }
        MetadataImage image = topics.metadata();
        Optional<PartitionImage> partition = image.partition(wanted.partition());
        boolean leadsAsAsked =
                partition
                        .filter(known -> known.leader() == broker.brokerId())
                        .filter(known -> isEpoch(wanted.currentLeaderEpoch(), known))
                        .isPresent();
        return leadsAsAsked && !standsIn(image, broker.brokerId(), rack)
                ? records.readerOf(
                        wanted.partition(), wanted.offset(), id -> standsIn(image, id, rack))
                : Optional.empty();
    }

    private static boolean isEpoch(int asked, PartitionImage partition) {
        return asked == PartitionFetch.NO_EPOCH || asked == partition.leaderEpoch();
    }

    private static boolean standsIn(MetadataImage image, int brokerId, String rack) {
        @Nullable BrokerImage known = image.brokers().get(brokerId);
        return known != null && known.active() && rack.equals(known.rack());
    }

    /** Bytes read from followers on this broker. */
    long followerBytes() {
        return followerBytes.sum();
    }

    /** Counts the records that a consumer is about to get. */
    void served(List<PartitionFetched> fetched) {
        MetadataImage image = topics.metadata();
        for (PartitionFetched each : fetched) {
            if (each.records().sizeBytes() > 0
                    && image.partition(each.partition())
                            .filter(known -> known.leader() != broker.brokerId())
                            .isPresent()) {
                followerBytes.add(each.records().sizeBytes());
            }
        }
    }
}
