package io.mlog.inspection;

import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.FindingCause;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopic;
import io.mlog.model.InternalTopics;
import io.mlog.model.Plural;
import io.mlog.model.Remedy;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.cluster.FindingReport.Level;
import io.mlog.services.security.Caller;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Finds mistakes in the addresses of brokers and the replication factors of topics. */
final class LayoutFindings {
    private static final int ADVISED_REPLICAS = 3;

    private LayoutFindings() {}

    static void report(MetadataImage image, Caller caller, FindingReport report) {
        sharedAddresses(image, report);
        if (image.brokers().values().stream().filter(each -> !each.leaving()).count()
                >= ADVISED_REPLICAS) {
            fewReplicas(image, caller, report);
        }
    }

    /** One finding stands for all topics, because a cluster default can concern thousands. */
    static void cappedMinIsr(
            MetadataImage image, Collection<TopicImage> topics, FindingReport report) {
        List<TopicImage> capped =
                topics.stream()
                        .filter(topic -> cappedPartitions(topic) > 0)
                        // These get more replicas automatically, unless a reassignment pins them.
                        .filter(topic ->
                                InternalTopic.of(topic.name(), InternalTopic.SCHEMAS.defaultName())
                                        .isEmpty())
                        .filter(topic -> report.covers(topic.name()))
                        .sorted(Comparator.comparing(TopicImage::name))
                        .toList();
        if (capped.isEmpty()) {
            return;
        }
        TopicImage first = capped.getFirst();
        int minIsr = first.configuredMinIsr().orElseThrow();
        Remedy reassign = reassign(first.name(), minIsr + 1);
        report.topic(
                Level.ADVICE,
                FindingCause.TOO_FEW_REPLICAS,
                first.name(),
                cappedPartitions(first),
                "The replication factor of %s is lower than its min.insync.replicas of %d, so acks=all waits for fewer replicas.%s To add replicas, %srun %s."
                        .formatted(
                                first.name(),
                                minIsr,
                                capped.size() == 1
                                        ? ""
                                        : " The same applies to %s."
                                                .formatted(
                                                        Plural.of(
                                                                capped.size() - 1, "other topic")),
                                image.brokers().size() <= minIsr ? "add brokers, and then " : "",
                                reassign),
                reassign);
    }

    private static int cappedPartitions(TopicImage topic) {
        int minIsr = topic.configuredMinIsr().orElse(0);
        return (int)
                topic.partitions().stream()
                        .filter(each -> each.replicationFactor() < minIsr)
                        .count();
    }

    /** A fenced broker is ignored, because its replacement may have taken over its address. */
    private static void sharedAddresses(MetadataImage image, FindingReport report) {
        Map<HostPort, BrokerImage> owners = new HashMap<>();
        for (BrokerImage broker : image.brokers().values()) {
            HostPort address =
                    Objects.requireNonNullElse(broker.clientAddress(), broker.rpcAddress());
            BrokerImage other = broker.fenced() ? null : owners.putIfAbsent(address, broker);
            if (other != null) {
                BrokerImage wrong = broker.rpcAddress().equals(address) ? other : broker;
                report.cluster(
                        Level.PROBLEM,
                        FindingCause.DUPLICATE_ADDRESS,
                        "%s and %s both advertise %s, so clients cannot reach one of them. Restart %s with its other settings and its own address, for example: mlog server --advertise-client-addr=%s."
                                .formatted(
                                        other.nodeId(),
                                        broker.nodeId(),
                                        address,
                                        wrong.nodeId(),
                                        wrong.rpcAddress()));
            }
        }
    }

    private static void fewReplicas(MetadataImage image, Caller caller, FindingReport report) {
        int wanted = Math.min(ADVISED_REPLICAS, image.defaultsInEffect().replicationFactor());
        Predicate<PartitionImage> older =
                each ->
                        image.level() >= MetadataLevel.AUTOMATIC_REPLICAS
                                && each.origin().factor() == Factor.UNKNOWN
                                && !each.origin().pinned()
                                && each.replicas().size() < wanted;
        Predicate<PartitionImage> growing =
                each -> wanted > 1 && each.origin().followsClusterSize();
        Predicate<PartitionImage> single = each -> each.replicas().size() == 1;

        List<String> topics = topicsWith(image, caller, older);
        if (!topics.isEmpty()) {
            Remedy reassign = reassign(topics.getFirst(), wanted);
            report.cluster(
                    Level.WARNING,
                    FindingCause.TOO_FEW_REPLICAS,
                    "%s fewer than %d replicas, and an earlier release did not record whether that was intended. To add replicas, run %s. To keep the replication factor, run that command with the current number."
                            .formatted(subject(topics), wanted, reassign),
                    reassign);
        }
        topics = topicsWith(image, caller, single.and(older.negate()).and(growing.negate()));
        if (!topics.isEmpty()) {
            Remedy reassign = reassign(topics.getFirst(), ADVISED_REPLICAS);
            report.cluster(
                    Level.ADVICE,
                    FindingCause.SINGLE_REPLICA,
                    "%s only one replica, so a disk failure can lose records. To add replicas, run %s."
                            .formatted(subject(topics), reassign),
                    reassign);
        }
        topics = topicsWith(image, caller, single.and(growing));
        if (!topics.isEmpty()) {
            Remedy plan = Remedy.of("cluster balance");
            report.cluster(
                    Level.ADVICE,
                    FindingCause.SINGLE_REPLICA,
                    "%s only one replica until the balancer has added more. For its plan, run %s."
                            .formatted(subject(topics), plan),
                    plan);
        }
    }

    private static List<String> topicsWith(
            MetadataImage image, Caller caller, Predicate<PartitionImage> condition) {
        return image.topicsByName().values().stream()
                .filter(topic -> topic.partitions().stream().anyMatch(condition))
                .map(TopicImage::name)
                .filter(name -> !InternalTopics.contains(name) && caller.sees(name))
                .sorted()
                .toList();
    }

    private static String subject(List<String> topics) {
        return topics.size() == 1
                ? "Topic %s has".formatted(topics.getFirst())
                : "Topic %s and %s have"
                        .formatted(topics.getFirst(), Plural.of(topics.size() - 1, "other topic"));
    }

    private static Remedy reassign(String topic, int replicas) {
        return Remedy.of("topic reassign")
                .topic(topic)
                .with("--replication-factor", Integer.toString(replicas));
    }
}
