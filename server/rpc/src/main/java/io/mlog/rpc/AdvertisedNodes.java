package io.mlog.rpc;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.ErrorResponse;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.cluster.BrokerService;
import java.util.List;
import java.util.Optional;

/** The brokers in answers to one client: by node id, with addresses that this client can reach. */
final class AdvertisedNodes {
    private final BrokerService broker;
    private final MetadataImage image;
    private final Call call;

    /** The brokers of an image, for the client of that call. */
    AdvertisedNodes(BrokerService broker, MetadataImage image, Call call) {
        this.broker = broker;
        this.image = image;
        this.call = call;
    }

    /** The operator's name of the broker; {@code broker-N} for one that is not registered. */
    String nodeId(int brokerId) {
        BrokerImage known = image.brokers().get(brokerId);
        return known == null ? "broker-" + brokerId : known.nodeId();
    }

    List<String> nodeIds(List<Integer> brokerIds) {
        return brokerIds.stream().map(this::nodeId).toList();
    }

    /**
     * The address at which this client reaches the broker; empty for one that is not registered.
     */
    Optional<HostPort> address(int brokerId) {
        if (brokerId == broker.brokerId()) {
            return Optional.of(
                    broker.advertisedAddress(call.listener()).orElseGet(call::localAddress));
        }
        return Optional.ofNullable(image.brokers().get(brokerId))
                .map(other -> AdvertisedAddresses.of(other, call.listener(), image));
    }

    /** The address at which this client reaches the node; empty for one that is not registered. */
    Optional<HostPort> address(String nodeId) {
        return image.brokers().values().stream()
                .filter(each -> each.nodeId().equals(nodeId))
                .findFirst()
                .flatMap(each -> address(each.id()));
    }

    Optional<String> leaderNodeId(PartitionImage partition) {
        return hasLeader(partition) ? Optional.of(nodeId(partition.leader())) : Optional.empty();
    }

    Optional<HostPort> leaderAddress(PartitionImage partition) {
        return hasLeader(partition) ? address(partition.leader()) : Optional.empty();
    }

    /**
     * A service's refusal, with the leader's address if that helps the client. Never names this
     * broker: while it is cut off from the others it may still believe that it leads.
     */
    ErrorResponse refusal(ErrorCode code, String message, TopicPartition partition) {
        if (code == ErrorCode.NOT_LEADER) {
            Optional<HostPort> leader =
                    image.partition(partition)
                            .filter(known -> known.leader() != broker.brokerId())
                            .flatMap(this::leaderAddress);
            if (leader.isPresent()) {
                return ErrorResponse.notLeader(message, leader.get());
            }
        }
        return ErrorResponse.of(code, message);
    }

    private static boolean hasLeader(PartitionImage partition) {
        return partition.leader() != PartitionImage.NO_LEADER;
    }
}
