package io.mlog.inspection;

import io.mlog.core.metadata.ShutdownImpact;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.BrokerService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** What the cluster would lose if this broker stopped now. */
public final class StopRisks {
    private static final int MOST_NAMED = 20;

    private StopRisks() {}

    /** A sentence for each thing that would be missing without this broker. */
    public static List<String> of(MetadataImage image, BrokerService broker) {
        List<String> missing = new ArrayList<>();
        List<String> voters = broker.raftVoters();
        long left = voters.stream().filter(voter -> countsWithout(voter, image, broker)).count();
        if (left <= voters.size() / 2) {
            missing.add(
                    "the metadata quorum would have %d of %s left, which is not a majority: topic changes and leader elections would stop"
                            .formatted(left, Plural.of(voters.size(), "voter")));
        }
        Set<Integer> unreachable =
                image.brokers().values().stream()
                        .filter(each -> !broker.isThere(each.nodeId()))
                        .map(BrokerImage::id)
                        .collect(Collectors.toSet());
        ShutdownImpact impact = ShutdownImpact.of(image, broker.brokerId(), unreachable);
        if (!impact.leaderless().isEmpty()) {
            missing.add(
                    "%s would have no leader: %s"
                            .formatted(
                                    Plural.of(impact.leaderless().size(), "partition"),
                                    names(impact.leaderless())));
        }
        if (!impact.underMinIsr().isEmpty()) {
            missing.add(
                    "%s would have too few in-sync replicas for acks=all: %s"
                            .formatted(
                                    Plural.of(impact.underMinIsr().size(), "partition"),
                                    names(impact.underMinIsr())));
        }
        return missing;
    }

    private static boolean countsWithout(String voter, MetadataImage image, BrokerService broker) {
        return image.broker(voter)
                .filter(each -> each.id() != broker.brokerId())
                .filter(BrokerImage::active)
                .filter(each -> broker.isThere(voter))
                .isPresent();
    }

    private static String names(List<TopicPartition> partitions) {
        return partitions.stream()
                        .limit(MOST_NAMED)
                        .map(TopicPartition::toString)
                        .collect(Collectors.joining(", "))
                + (partitions.size() > MOST_NAMED ? " …" : "");
    }
}
