package io.mlog.core.metadata;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.KeptStep.Holders;
import io.mlog.core.metadata.image.AssignmentOrigin;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how kept records become a topic again. A partition with kept logs starts without a
 * leader, and its holders are its last ISR. The election then compares what the brokers really
 * have, so a log that has disappeared since the survey cannot replace one that remains.
 */
final class UndeleteDecider {
    /** The configs under which a topic of rescued records loses none of them. */
    private static final Map<String, String> KEEP_ALL =
            Map.of(TopicConfigs.RETENTION_MS, "-1", TopicConfigs.RETENTION_BYTES, "-1");

    private UndeleteDecider() {}

    static Decision undelete(MetadataImage image, KeptStep.Undelete step) {
        if (image.kept().returned().containsKey(step.id())) {
            return Decision.acceptTopic(image.topic(step.id()).orElseThrow().name(), List.of());
        }
        KeptTopic kept =
                image.kept()
                        .topic(step.id())
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_ID,
                                        "no data with ID %s is kept: it has expired or was discarded"
                                                .formatted(step.id())));
        // A retention entry also gets the objects of partitions that were added later.
        int partitions =
                Math.max(
                        kept.partitions().size(),
                        kept.remote().keySet().stream().reduce(-1, Math::max) + 1);
        if (step.partitions().size() < partitions) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the kept topic has %d partitions, but the request has %d: repeat the command"
                            .formatted(partitions, step.partitions().size()));
        }
        List<MetadataRecord> records = records(image, kept, step.name(), step.partitions());
        records.add(new MetadataRecord.KeptChanged(kept.id(), null));
        if (kept.cause() instanceof KeptTopic.Deletion
                && !RetentionPolicy.of(image, kept).equals(RetentionPolicy.UNLIMITED)) {
            records.addAll(GraceDecider.begin(image, kept.id()));
        }
        // This entry collects the topic's records again, so the ACLs of the new name must apply.
        image.kept()
                .retentionOf(kept.id())
                .map(entry -> new MetadataRecord.KeptChanged(entry.id(), entry.named(step.name())))
                .ifPresent(records::add);
        return Decision.acceptTopic(step.name(), records);
    }

    static Decision adopt(MetadataImage image, KeptStep.Adopt step) {
        if (image.kept().returned().containsKey(step.id())) {
            return Decision.acceptTopic(image.topic(step.id()).orElseThrow().name(), List.of());
        }
        TopicDecider.requireUnusedId(image, step.id());
        KeptTopic unknown =
                new KeptTopic(
                        step.id(),
                        step.formerName(),
                        new KeptTopic.Deletion(),
                        0,
                        KeptTopic.UNDATED,
                        KEEP_ALL,
                        List.of(),
                        Map.of());
        return Decision.acceptTopic(
                step.name(), records(image, unknown, step.name(), step.partitions()));
    }

    private static List<MetadataRecord> records(
            MetadataImage image, KeptTopic kept, String name, List<Holders> partitions) {
        TopicDecider.requireUnusedName(image, TopicName.check(name));
        TopicDecider.checkPartitionCount(image, partitions.size(), partitions.size());
        int epoch = 1 + lastEpoch(image, kept, partitions);
        List<MetadataRecord> records = new ArrayList<>();
        records.add(
                new MetadataRecord.TopicCreated(
                        name, kept.id(), withSubjects(image, configs(kept), kept.name(), name)));
        for (int i = 0; i < partitions.size(); i++) {
            records.add(
                    new MetadataRecord.PartitionCreated(
                            name, partition(image, kept, i, partitions.get(i).brokers(), epoch)));
        }
        records.addAll(KeptTransactionDecider.undeletion(image, kept, partitions, epoch));
        kept.remote()
                .forEach((partition, log) ->
                        records.add(
                                new MetadataRecord.RemoteLogChanged(
                                        new TopicIdPartition(kept.id(), partition),
                                        returned(kept, log))));
        records.add(
                new MetadataRecord.TopicReturned(
                        kept.id(),
                        new KeptImage.Returned(kept.name(), KeptDecider.nextIndex(image), epoch)));
        return records;
    }

    /** Local segments may fill the gaps of a retention entry, so readers must not skip them. */
    private static RemoteLog returned(KeptTopic kept, RemoteLog log) {
        return kept.cause() instanceof KeptTopic.Retention ? log.withGaps(List.of()) : log;
    }

    private static Map<String, String> configs(KeptTopic kept) {
        Map<String, String> configs = new HashMap<>(kept.configs());
        if (kept.cause() instanceof KeptTopic.Retention) {
            configs.putAll(KEEP_ALL);
            if (kept.remote().values().stream().anyMatch(log -> !log.isEmpty())) {
                // The former configs may not serve remote records, and would then delete them.
                configs.put(TopicConfigs.REMOTE_STORAGE_ENABLE, "true");
                configs.replace(TopicConfigs.CLEANUP_POLICY, "delete");
            }
            if (kept.remote().values().stream().anyMatch(log -> !log.gaps().isEmpty())) {
                // Only local segments have the records of a gap, but they count as uploaded.
                configs.put(TopicConfigs.LOCAL_RETENTION_MS, "-1");
                configs.put(TopicConfigs.LOCAL_RETENTION_BYTES, "-1");
            }
        }
        return configs;
    }

    /** Subjects belong to names, so validation would reject a renamed topic's own records. */
    private static Map<String, String> withSubjects(
            MetadataImage image, Map<String, String> configs, String formerName, String name) {
        if (image.level() < MetadataLevel.RECLAIMED_NAMES) {
            return configs;
        }
        Map<String, String> all = new HashMap<>(configs);
        if (!all.getOrDefault(TopicConfigs.SCHEMA_VALIDATION, "off").trim().equals("off")) {
            all.putIfAbsent(TopicConfigs.SCHEMA_SUBJECT_TOPIC, formerName);
        }
        all.remove(TopicConfigs.SCHEMA_SUBJECT_TOPIC, name);
        return all;
    }

    private static int lastEpoch(MetadataImage image, KeptTopic kept, List<Holders> partitions) {
        List<PartitionImage> live =
                image.topic(kept.source()).map(TopicImage::partitions).orElse(List.of());
        return Stream.of(
                        Stream.concat(kept.partitions().stream(), live.stream())
                                .map(PartitionImage::leaderEpoch),
                        kept.remote().values().stream()
                                .map(log -> Math.max(log.lastEpoch(), log.version().leaderEpoch())),
                        partitions.stream().map(Holders::lastEpoch))
                .flatMap(epochs -> epochs)
                .reduce(0, Math::max);
    }

    private static PartitionImage partition(
            MetadataImage image, KeptTopic kept, int index, List<Integer> holders, int epoch) {
        PartitionImage former =
                index < kept.partitions().size() ? kept.partitions().get(index) : null;
        List<Integer> replicas =
                replicas(
                        image,
                        index,
                        holders,
                        former == null ? List.of() : former.targetReplicas(),
                        kept.partitions().isEmpty()
                                ? image.defaultsInEffect().replicationFactor()
                                : kept.partitions().getFirst().targetReplicas().size());
        List<Integer> lastSet = replicas.stream().filter(holders::contains).toList();
        List<Integer> active =
                replicas.stream().filter(id -> Assignments.active(image, id)).toList();
        boolean empty = lastSet.isEmpty();
        boolean leads = empty && !active.isEmpty();
        return new PartitionImage(
                index,
                replicas,
                leads ? active : List.of(empty ? replicas.getFirst() : lastSet.getFirst()),
                leads ? active.getFirst() : PartitionImage.NO_LEADER,
                epoch,
                former == null ? 0 : former.partitionEpoch() + 1,
                List.of(),
                List.of(),
                null,
                empty ? List.of() : lastSet.subList(1, lastSet.size()),
                List.of(),
                origin(image, former, replicas.size()));
    }

    private static AssignmentOrigin origin(
            MetadataImage image, @Nullable PartitionImage former, int replicas) {
        if (former != null) {
            return former.originWith(replicas, image.level());
        }
        return image.level() >= MetadataLevel.AUTOMATIC_REPLICAS
                ? AssignmentOrigin.AUTOMATIC
                : AssignmentOrigin.CLUSTER;
    }

    /** The holders, completed by the former replicas and then by other brokers. */
    private static List<Integer> replicas(
            MetadataImage image, int index, List<Integer> holders, List<Integer> former, int size) {
        if (!holders.isEmpty()) {
            Assignments.checkTarget(image, holders);
        }
        List<Integer> others =
                new ArrayList<>(
                        image.brokers().values().stream()
                                .filter(broker -> !broker.leaving() && !broker.lost())
                                .map(BrokerImage::id)
                                .sorted()
                                .toList());
        Collections.rotate(others, -index);
        Set<Integer> chosen = new LinkedHashSet<>(holders);
        for (int id : Stream.concat(former.stream(), others.stream()).toList()) {
            if (chosen.size() < size && image.brokers().containsKey(id)) {
                chosen.add(id);
            }
        }
        if (chosen.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "no broker can take the topic's replicas");
        }
        return Stream.concat(former.stream().filter(chosen::contains), chosen.stream())
                .distinct()
                .toList();
    }
}
