package io.mlog.inspection;

import io.mlog.core.kept.KeptHoldings;
import io.mlog.core.kept.KeptReplica;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.producer.SavedProducer;
import io.mlog.model.Elapsed;
import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.Plural;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListFindings;
import io.mlog.services.Services;
import io.mlog.services.cluster.Health;
import io.mlog.services.records.PartitionStatus;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One ListFindings. What partitions lack is put down to the broker that causes it, and told once
 * for that broker. One use.
 */
public final class NodeFindings {
    /** A transaction that is open for longer is a warning. */
    private static final long LONG_OPEN_MS = 60_000;

    /** Listing kept files needs a controller, and the findings of an outage must not wait. */
    private static final long KEPT_FILES_WAIT_MS = 1000;

    private final Services services;
    private final ListFindings.Request request;
    private final long nowMs;
    private final MetadataImage image;
    private final LedLogs logs;

    private final String nodeId;
    private final Map<Integer, Effects> byBroker = new TreeMap<>();
    private final List<Diagnosis> findings = new ArrayList<>();
    private final List<PartitionStatus> corruptFollowers = new ArrayList<>();

    /** Whether to query other brokers for their kept files. One failure ends that. */
    private boolean surveys = true;

    /** What a broker's state does to the partitions that are asked about. */
    private static final class Effects {
        boolean away;
        int replicas;
        int lacking;
        int leaderless;
        int refusing;
    }

    NodeFindings(Services services, ListFindings.Request request, long nowMs) {
        this.services = services;
        this.request = request;
        this.nowMs = nowMs;
        this.image = services.topics().metadata();
        this.logs = new LedLogs(services);
        BrokerImage self = image.brokers().get(services.broker().brokerId());
        this.nodeId = self == null ? "this broker" : self.nodeId();
    }

    /**
     * Returns every finding of this broker, without querying others. May wait for the locks of
     * partitions.
     */
    public static List<Finding> all(Services services, long nowMs) {
        var request = new ListFindings.Request(Optional.empty(), OptionalInt.empty(), false);
        NodeFindings findings = new NodeFindings(services, request, nowMs);
        findings.surveys = false;
        return findings.run(Caller.UNRESTRICTED).findings();
    }

    ListFindings.Response run(Caller caller) {
        return new ListFindings.Response(
                Diagnosis.findings(diagnose(caller)),
                request.stop() ? StopRisks.of(image, services.broker()) : List.of());
    }

    List<Diagnosis> diagnose(Caller caller) {
        for (BrokerImage broker : image.brokers().values()) {
            effects(broker.id()).away =
                    !broker.active() || !services.broker().isThere(broker.nodeId());
        }
        Collection<TopicImage> topics =
                request.topic().isPresent()
                        ? List.of(existing(request.topic().get(), caller))
                        : image.topicsByName().values();
        topics.stream().filter(topic -> caller.sees(topic.name())).forEach(this::topic);
        reportCorruptFollowers();
        image.brokers().values().stream()
                .filter(each -> request.topic().isEmpty() || effects(each.id()).replicas > 0)
                .forEach(each -> broker(each, caller));
        if (services.broker().raftLeaderNodeId().isEmpty()) {
            add(
                    Finding.of(
                            Finding.PROBLEM,
                            FindingCause.NO_CONTROLLER,
                            "cluster",
                            services.broker().clusterId(),
                            0,
                            "The cluster has no controller: topic changes and leader elections are unavailable until a majority of the voters can reach each other. If that majority is lost for good, stop the remaining brokers, and in the data directory of one of them run mlog cluster recover $PWD."));
        }
        FeatureFindings features =
                new FeatureFindings(caller, request, services.broker().clusterId(), nodeId);
        services.broker().report(features);
        LayoutFindings.cappedMinIsr(image, topics, features);
        reportKept(caller, features);
        if (features.coversCluster()) {
            LayoutFindings.report(image, caller, features);
            reportUnchecked(caller, features);

        } else if (request.topic().isEmpty()) {
            add(
                    Finding.notChecked(
                            "Only the topics and groups that %s may describe were checked. The other checks require DESCRIBE on the cluster."
                                    .formatted(caller.principal())));
        }
        findings.addAll(features.all());
        return findings;
    }

    /** The error for a deleted topic says how to bring it back. */
    private TopicImage existing(String name, Caller caller) {
        try {
            return logs.topic(name);
        } catch (MlogException failure) {
            if (failure.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw failure;
            }
            throw new KeptFindings(
                            services.topics().metadata(),
                            caller,
                            request.topic(),
                            nowMs,
                            this::survey)
                    .newest()
                    .map(advice ->
                            new MlogException(
                                    failure.code(), failure.reason() + ". " + advice.sentence()))
                    .orElse(failure);
        }
    }

    private void reportKept(Caller caller, FeatureFindings report) {
        KeptFindings kept = new KeptFindings(image, caller, request.topic(), nowMs, this::survey);
        kept.reportGrace(report);
        if (request.topic().isEmpty()) {
            kept.report(report, this::withKeptFiles);
            return;
        }
        kept.newest().filter(advice -> report.covers(advice.subject())).ifPresent(report::add);
    }

    private Optional<KeptHoldings> survey(KeptTopic entry) {
        if (!surveys) {
            return Optional.empty();
        }
        Optional<KeptHoldings> files =
                services.keptData()
                        .survey(entry)
                        .thenApply(Optional::of)
                        .exceptionally(_ -> Optional.empty())
                        .completeOnTimeout(
                                Optional.empty(), KEPT_FILES_WAIT_MS, TimeUnit.MILLISECONDS)
                        .join();
        surveys = files.isPresent();
        return files;
    }

    /** If the files cannot be listed, every entry may have some, and the advice is still true. */
    private Set<TopicId> withKeptFiles(Set<TopicId> ids) {
        return services.keptData()
                .local()
                .list(ids)
                .thenApply(kept -> kept.stream().map(KeptReplica::id).collect(Collectors.toSet()))
                .exceptionally(_ -> ids)
                .completeOnTimeout(ids, KEPT_FILES_WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    private void reportUnchecked(Caller caller, FeatureFindings report) {
        if (!image.topicsByName().keySet().stream().allMatch(caller::sees)) {
            report.notChecked(
                    "The topics that %s may not describe were not checked."
                            .formatted(caller.principal()));
        }
    }

    private Effects effects(int broker) {
        return byBroker.computeIfAbsent(broker, _ -> new Effects());
    }

    private void topic(TopicImage topic) {
        int leaderless = 0;
        List<PartitionStatus> led = new ArrayList<>();
        for (PartitionImage partition : topic.partitions()) {
            if (request.partition().orElse(partition.partition()) != partition.partition()) {
                continue;
            }
            int minIsr = topic.minInsyncReplicas(partition.replicationFactor());
            boolean explained = blame(partition, minIsr);
            leaderless += !partition.hasLeader() && !explained ? 1 : 0;
            if (logs.summary(topic, partition.partition())
                    .filter(log -> !log.unremarkable())
                    .isPresent()) {
                logs.status(topic, partition.partition())
                        .filter(PartitionStatus::online)
                        .ifPresent(led::add);
            }
            corruptFollower(topic, partition).ifPresent(corruptFollowers::add);
        }
        if (leaderless > 0) {
            add(
                    Finding.PROBLEM,
                    FindingCause.NO_LEADER,
                    topic,
                    leaderless,
                    "No leader for %s of %s, although the brokers with the replicas are online: run mlog why topic %2$s."
                            .formatted(Plural.of(leaderless, "partition"), topic.name()));
        }
        logs(topic, led);
    }

    private Optional<PartitionStatus> corruptFollower(TopicImage topic, PartitionImage partition) {
        int self = services.broker().brokerId();
        if (partition.leader() == self || !partition.replicas().contains(self)) {
            return Optional.empty();
        }
        TopicPartition name = new TopicPartition(topic.name(), partition.partition());
        return services.records()
                .summary(name)
                .filter(log -> !log.unremarkable())
                .flatMap(_ -> services.records().status(name))
                .filter(log -> log.online() && !log.problem().isEmpty());
    }

    /** A corrupt follower can stay in the ISR, so nothing else shows the missing redundancy. */
    private void reportCorruptFollowers() {
        if (corruptFollowers.isEmpty()) {
            return;
        }
        PartitionStatus first = corruptFollowers.getFirst();
        add(
                Finding.of(
                        Finding.WARNING,
                        FindingCause.DAMAGED_LOG,
                        "broker",
                        nodeId,
                        corruptFollowers.size(),
                        "%s has %s with unreadable data. %s: %s."
                                .formatted(
                                        nodeId,
                                        Plural.of(corruptFollowers.size(), "follower replica"),
                                        first.partition(),
                                        first.problem())));
    }

    /** Counts the partition for the brokers that it lacks; true when one of them is away. */
    private boolean blame(PartitionImage partition, int minIsr) {
        boolean away = false;
        for (int broker : partition.replicas()) {
            Effects effects = effects(broker);
            effects.replicas++;
            away |= effects.away;
            if (!partition.hasLeader()) {
                effects.leaderless += effects.away ? 1 : 0;
            } else if (effects.away
                    || !(partition.isr().contains(broker)
                            || partition.addingReplicas().contains(broker))) {
                effects.lacking++;
                effects.refusing += partition.isr().size() < minIsr ? 1 : 0;
            }
        }
        return away;
    }

    private void logs(TopicImage topic, List<PartitionStatus> led) {
        List<PartitionStatus> damaged = new ArrayList<>();
        int held = 0;
        long sinceMs = nowMs;
        for (PartitionStatus log : led) {
            if (!log.problem().isEmpty()) {
                damaged.add(log);
            }
            List<SavedProducer> open =
                    log.stability().map(PartitionStatus.Stability::open).orElse(List.of());
            if (!open.isEmpty()) {
                held++;
                sinceMs = Math.min(sinceMs, open.getFirst().transaction().orElseThrow().sinceMs());
            }
        }
        if (!damaged.isEmpty()) {
            add(
                    Finding.PROBLEM,
                    FindingCause.DAMAGED_LOG,
                    topic,
                    damaged.size(),
                    "%s: %s."
                            .formatted(
                                    damaged.getFirst().partition(), damaged.getFirst().problem()));
        }
        if (held > 0) {
            add(
                    nowMs - sinceMs > LONG_OPEN_MS ? Finding.WARNING : Finding.NOTE,
                    FindingCause.OPEN_TRANSACTION,
                    topic,
                    held,
                    "A transaction has been open in %s for %s and is blocking read_committed consumers: run mlog why topic %1$s to identify it."
                            .formatted(topic.name(), Elapsed.of(nowMs - sinceMs)));
        }
    }

    private void broker(BrokerImage broker, Caller caller) {
        Effects effects = effects(broker.id());
        String node = broker.nodeId();
        if (effects.away || effects.lacking > 0) {
            add(
                    Finding.of(
                            effects.leaderless + effects.refusing > 0
                                    ? Finding.PROBLEM
                                    : Finding.WARNING,
                            effects.away ? FindingCause.BROKER_AWAY : FindingCause.BROKER_BEHIND,
                            "broker",
                            node,
                            effects.lacking + effects.leaderless,
                            "%s %s%s.".formatted(node, state(broker), consequences(effects))));
        }
        if (broker.id() == services.broker().brokerId()) {
            // The sentences name topics and directories.
            boolean inFull =
                    caller.may(Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
            for (Health.Problem problem : services.broker().health().problems()) {
                if (problem.kind() != Health.Kind.LEADERLESS_PARTITIONS
                        && problem.kind() != Health.Kind.TOO_FEW_IN_SYNC) {
                    add(
                            Finding.of(
                                    problem.kind() == Health.Kind.MEMORY_LIMIT
                                                    || (problem.kind() == Health.Kind.OTHER_CLUSTER
                                                            && services.broker().health().serves())
                                            ? Finding.WARNING
                                            : Finding.PROBLEM,
                                    FindingCause.valueOf(problem.kind().name()),
                                    "broker",
                                    node,
                                    0,
                                    "%s reports: %s."
                                            .formatted(
                                                    node,
                                                    inFull ? problem.sentence() : problem.kind())));
                }
            }
        }
    }

    private String state(BrokerImage broker) {
        if (!services.broker().isThere(broker.nodeId())) {
            return "has failed or was stopped";
        }
        if (broker.fenced()) {
            return "is fenced";
        }
        return broker.shuttingDown() ? "is stopping" : "has not caught up";
    }

    private static String consequences(Effects effects) {
        StringJoiner text = new StringJoiner("; ", ": ", "").setEmptyValue("");
        if (effects.leaderless > 0) {
            text.add(Plural.of(effects.leaderless, "partition") + " cannot be read or written");
        }
        if (effects.lacking > 0) {
            text.add("a replica is out of sync in " + Plural.of(effects.lacking, "partition"));
        }
        if (effects.refusing > 0) {
            text.add("acks=all is rejected in " + Plural.of(effects.refusing, "partition"));
        }
        return text.toString();
    }

    private void add(
            String level, FindingCause cause, TopicImage topic, int partitions, String sentence) {
        add(Finding.of(level, cause, "topic", topic.name(), partitions, sentence));
    }

    private void add(Finding finding) {
        findings.add(Diagnosis.of(finding));
    }
}
