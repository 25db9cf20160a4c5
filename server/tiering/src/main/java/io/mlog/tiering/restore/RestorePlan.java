package io.mlog.tiering.restore;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.Restore;
import io.mlog.core.metadata.command.RestoreStep;
import io.mlog.core.metadata.image.AssignmentOrigin.Factor;
import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RestoreState;
import io.mlog.core.metadata.image.TopicBackups;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.tiering.Coverage;
import io.mlog.core.tiering.TierPolicy;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopic;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.remote.RestoreService;
import io.mlog.tiering.backup.Backup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/** What one backup turns into. It does no I/O. Immutable. */
final class RestorePlan {
    /** Far more than the source can have used after its last backup. */
    private static final int SKIPPED_EPOCHS = 1_000_000;

    private static final long SKIPPED_PRODUCER_IDS = 1_000_000_000;
    private static final int MAX_NAMES = 5;

    private final StoredBackups.Found found;
    private final MetadataImage source;
    private final int targetVersion;
    private final AccessImage access;
    private final String schemasTopic;
    private final LeftOutPartitions leftOut;
    private final List<TopicImage> topics;

    /**
     * @throws MlogException if the backup cannot be restored as ordered
     */
    RestorePlan(StoredBackups.Found found, RestoreService.Order order, RestoreContext context) {
        this.found = found;
        this.source = found.contents().image();
        this.schemasTopic = context.settings().schemasTopic();
        check();
        this.targetVersion = context.log().image().level();
        requireVersionFor(source, targetVersion);
        this.leftOut = new LeftOutPartitions(order.withoutRecords(), source);
        this.access =
                order.withoutUsers()
                        ? source.access()
                        : found.contents().access(context.cipher()).orElseThrow(this::wrongKey);
        this.topics =
                source.topicsInOrder().stream()
                        .filter(topic -> phase(topic) != InternalTopic.Restored.NEVER)
                        .sorted(Comparator.comparing(this::phase))
                        .toList();
    }

    private void check() {
        if (source.remote().isRestoring()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "cluster %s was itself being restored and is incomplete: restore its source, cluster %s, instead"
                            .formatted(
                                    source.clusterId(),
                                    source.remote().restore().orElseThrow().source()));
        }
    }

    /**
     * An earlier version would delete the backups of topics without tiering. Omitting the denials
     * of groups and roles would open topics.
     */
    static void requireVersionFor(MetadataImage source, int level) {
        if (level < MetadataLevel.TOPIC_BACKUPS
                && source.topicsByName().values().stream().anyMatch(TopicBackups::isBackupOnly)) {
            throw new MlogException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the backup has topics without tiering, which need metadata version %d, but the cluster is at metadata version %d: upgrade every broker, and remove max-metadata-version"
                            .formatted(MetadataLevel.TOPIC_BACKUPS, level));
        }
    }

    private MlogException wrongKey() {
        return new MlogException(
                ErrorCode.POLICY_VIOLATION,
                "the users in the backup are encrypted with a cluster key that this broker does not have: add the source's key to cluster-key on the new brokers, or use --without-users if that key is lost");
    }

    private InternalTopic.Restored phase(TopicImage topic) {
        return InternalTopic.of(topic.name(), schemasTopic)
                .map(InternalTopic::restored)
                .orElse(InternalTopic.Restored.WITH_RECORDS);
    }

    Backup backup() {
        return found.backup();
    }

    /** The source may have assigned more schema IDs after its backup, in any context. */
    MetadataCommand raiseSchemaIds() {
        return new MetadataCommand.RaiseSchemaIds(source.schemaIds().afterLoss());
    }

    /** Whether the restored topics need the default under which the source backed them up. */
    boolean backsUpAllTopics() {
        return source.defaults().backups() == TopicBackups.BY_DEFAULT;
    }

    AccessImage access() {
        return access;
    }

    Map<ConfigOwner, Map<String, String>> configs() {
        return source.configs();
    }

    /** In the order of their creation. */
    List<TopicImage> topics() {
        return topics;
    }

    int partitions() {
        return topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
    }

    boolean isSchemas(TopicImage topic) {
        return topic.name().equals(schemasTopic);
    }

    /** Whether the backup knows, apart from the last records, where the topic's logs ended. */
    boolean isBackedUp(TopicImage topic) {
        return TierPolicy.of(topic.name(), TopicSettings.of(topic, Map.of()), true, schemasTopic, 0)
                        .uploads()
                || source.remote().of(topic.id()).values().stream().anyMatch(log -> !log.isEmpty());
    }

    /** The part of the source's remote log that is restored. */
    RemoteLog logOf(TopicImage topic, int partition) {
        RemoteLog log = source.remote().of(topic.id(), partition);
        return leftOut.contains(topic, partition)
                ? log.startingAt(log.end())
                : withoutErased(topic, partition);
    }

    private RemoteLog withoutErased(TopicImage topic, int partition) {
        RemoteLog log = source.remote().of(topic.id(), partition);
        Map<Integer, RemoteLog> remaining = found.erased().get(topic.id());
        if (remaining == null) {
            return log;
        }
        RemoteLog later = remaining.get(partition);
        return log.startingAt(later == null ? log.end() : Math.min(log.end(), later.start()));
    }

    private List<String> keptWarnings() {
        List<String> warnings = new ArrayList<>();
        for (TopicImage topic : topics) {
            if (source.remote().of(topic.id()).entrySet().stream()
                    .anyMatch(log -> !withoutErased(topic, log.getKey()).equals(log.getValue()))) {
                warnings.add(
                        "records of topic '%s' were discarded after this backup, and are not restored"
                                .formatted(topic.name()));
            }
        }
        List<String> kept =
                source.kept().topics().values().stream()
                        .filter(topic ->
                                topic.remote().values().stream().anyMatch(log -> !log.isEmpty()))
                        .map(KeptTopic::name)
                        .distinct()
                        .sorted()
                        .toList();
        if (!kept.isEmpty()) {
            warnings.add(
                    "the deleted records that the source kept for 'mlog topic undelete' are not restored (%s%s)"
                            .formatted(
                                    String.join(", ", kept.stream().limit(MAX_NAMES).toList()),
                                    kept.size() > MAX_NAMES ? ", ..." : ""));
        }
        return warnings;
    }

    /** Clients that outlive the source ignore metadata with a lower epoch than they have seen. */
    int leaderEpochOf(TopicImage topic) {
        int highest =
                topic.partitions().stream().mapToInt(PartitionImage::leaderEpoch).max().orElse(0);
        return highest + Math.min(SKIPPED_EPOCHS, (Integer.MAX_VALUE - highest) / 2);
    }

    Restore command(List<RestoreStep> steps) {
        return new Restore(backup().cluster(), backup().index(), steps);
    }

    RestoreStep begin(List<TopicId> unused) {
        return new RestoreStep.Begin(
                backup().timeMs(),
                source.remote().restore().map(RestoreState::inherited).orElse(List.of()),
                source.nextProducerId() + SKIPPED_PRODUCER_IDS,
                unused);
    }

    RestoreStep creation(TopicImage topic, List<RemoteLog> logs) {
        return new RestoreStep.Topic(
                topic.name(),
                topic.id(),
                topic.replicationFactor(),
                factorOf(topic),
                source.loweredMinIsr().originalConfigs(topic),
                leaderEpochOf(topic),
                logs);
    }

    /** A single broker allowed only one replica, so its older topics count as not chosen. */
    private Factor factorOf(TopicImage topic) {
        if (targetVersion < MetadataLevel.AUTOMATIC_REPLICAS) {
            return Factor.UNKNOWN;
        }
        Factor factor = topic.partitions().getFirst().origin().factor();
        return factor == Factor.UNKNOWN && source.brokers().size() == 1 ? Factor.AUTOMATIC : factor;
    }

    RestoreService.Topic describe(TopicImage topic, long nowMs) {
        List<RemoteLog> logs =
                topic.partitions().stream().map(each -> logOf(topic, each.partition())).toList();
        OptionalLong uploadAgeMs =
                logs.stream()
                        .filter(RemoteLog::hasManifest)
                        .mapToLong(log -> Math.max(0, nowMs - log.uploadedMs()))
                        .min();
        List<Integer> without = leftOut.of(topic);
        boolean withRecords = isBackedUp(topic) && without.size() < logs.size();
        return new RestoreService.Topic(
                topic.name(),
                logs.size(),
                withRecords,
                logs.stream().filter(log -> !log.isEmpty()).mapToLong(RemoteLog::bytes).sum(),
                uploadAgeMs,
                withRecords ? without : List.of());
    }

    /** What will differ from the source, apart from the records. */
    List<String> warnings(MetadataImage target) {
        List<String> warnings = new ArrayList<>();
        if (!found.skipped().isEmpty()) {
            warnings.add(
                    "the newest backup, %s, is corrupt, so an older one is used"
                            .formatted(found.skipped().getFirst().key()));
        }
        if (found.contents().users() > access.users().size()) {
            warnings.add(
                    "%s must be created again with 'mlog user set', because %s"
                            .formatted(
                                    Plural.of(found.contents().users(), "user"),
                                    found.contents().lacksUsers()
                                            ? "the source had no cluster-key with which to encrypt credentials"
                                            : "of --without-users"));
        }
        int brokers = target.brokers().size();
        long lowered = topics.stream().filter(each -> each.replicationFactor() > brokers).count();
        if (lowered > 0) {
            warnings.add(
                    "the replication factor of %s is lowered to %d, the number of brokers: when brokers join, it rises only to default-replication-factor"
                            .formatted(Plural.of(lowered, "topic"), brokers));
        }
        if (configs().keySet().stream().anyMatch(owner -> !isRestored(owner))) {
            warnings.add("settings that were changed for a single broker are not restored");
        }
        Map<String, String> missing = new TreeMap<>(source.defaults().agreed());
        missing.keySet().removeAll(source.configs(ConfigOwner.ALL_BROKERS).keySet());
        missing.entrySet().removeAll(target.defaultsInEffect().values().entrySet());
        missing.forEach((name, value) ->
                warnings.add(
                        "the source's brokers were started with %s=%s, and these brokers were not: to keep that default, run mlog config --set %1$s=%2$s"
                                .formatted(name, ClusterDefaults.asTyped(name, value))));
        for (Link link : source.links().all()) {
            warnings.add(
                    "link '%s' is not restored: its %s will be writable, and cluster %s is neither copied nor changed"
                            .formatted(
                                    link.name(),
                                    Plural.of(source.links().topicsOf(link.name()).size(), "topic"),
                                    link.sourceClusterId()));
        }
        for (String cluster : new TreeSet<>(source.links().fences().values())) {
            warnings.add(
                    "the topics that were cut over to cluster %s will be writable again, without the records written there"
                            .formatted(cluster));
        }
        warnings.addAll(keptWarnings());
        warnings.addAll(groupStateWarnings());
        return warnings;
    }

    /** Where the group state may be newer than the records. Empty topics are reported as such. */
    private List<String> groupStateWarnings() {
        if (topics.stream().noneMatch(topic -> Coverage.isGroupState(topic.name()))) {
            return List.of();
        }
        String text =
                "committed offsets and share state may be newer than the records of %s: reset the groups that produce those records, or they skip work";
        if (source.level() < MetadataLevel.SAFEGUARDS) {
            return List.of(
                    text.formatted(
                            "any topic, because the backup has metadata version "
                                    + source.level()));
        }
        List<String> late =
                topics.stream().filter(this::isUploadedLate).map(TopicImage::name).toList();
        return late.isEmpty()
                ? List.of()
                : List.of(
                        text.formatted(
                                String.join(", ", late)
                                        + ", whose uploads were delayed, paused or still catching up"));
    }

    /** Whether the topic's logs may have ended far beyond their uploaded records. */
    boolean isUploadedLate(TopicImage topic) {
        return switch (Coverage.of(topic, schemasTopic)) {
            case GROUP_STATE -> false;
            case RECORDS ->
                    topic.partitions().stream()
                            .map(each -> new TopicIdPartition(topic.id(), each.partition()))
                            .anyMatch(source.remote().backlogs()::containsKey);
            case DELAYED -> true;
            case NONE -> isBackedUp(topic);
        };
    }

    /** The broker IDs of the source mean nothing in the new cluster. */
    static boolean isRestored(ConfigOwner owner) {
        return owner.kind() == ConfigOwner.Kind.GROUP || owner.equals(ConfigOwner.ALL_BROKERS);
    }
}
