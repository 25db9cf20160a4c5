package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.command.MetadataCommand.SetStoreIdentity;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.RemoteLogChanged;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.TopicBackups;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides changes of remote logs. The metadata log is the only fence of the remote store: a deposed
 * leader can write objects, but cannot make any manifest refer to them.
 */
final class RemoteDecider {
    private RemoteDecider() {}

    static Decision identify(MetadataImage image, SetStoreIdentity command) {
        LevelDecider.require(image, MetadataLevel.SAFEGUARDS);
        if (!image.remote().identity().equals(command.expected())) {
            return Decision.accept(List.of());
        }
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.StoreIdentityChanged(command.next()));
        records.addAll(BackupDecider.raise(ImageReplay.replay(image, records)));
        return Decision.accept(records);
    }

    static Decision commit(MetadataImage image, CommitRemote command) {
        LevelDecider.require(image, MetadataLevel.TIERED_STORAGE);
        Map<TopicIdPartition, RemoteLog> changed = new HashMap<>();
        Set<TopicIdPartition> rebuilt = new HashSet<>();
        Map<TopicId, Set<Integer>> truncated = new LinkedHashMap<>();
        KeptLogsDraft kept = new KeptLogsDraft(image);
        List<MetadataRecord> records = new ArrayList<>();
        for (RemoteChange change : command.changes()) {
            TopicIdPartition partition = change.partition();
            RemoteLog present = changed.getOrDefault(partition, image.remote().of(partition));
            if (!isOfLeader(image, change) || rebuilt.contains(partition)) {
                continue;
            }
            boolean endsTruncation =
                    change instanceof RemoteChange.Truncated
                            && truncation(image, partition).isPresent();
            if (endsTruncation) {
                truncated
                        .computeIfAbsent(partition.topicId(), _ -> new HashSet<>())
                        .add(partition.partition());
            }
            if (endsTruncation || change instanceof RemoteChange.Rebuilt) {
                rebuilt.add(partition);
                records.add(nextEpoch(image, partition));
            }
            RemoteLog next = after(image, present, change);
            if (change instanceof RemoteChange.Deleted deleted) {
                kept.delete(deleted);
            }
            if (!next.equals(present)
                    && (!(change instanceof RemoteChange.Kept handOver) || kept.add(handOver))) {
                changed.put(partition, next);
                records.add(new RemoteLogChanged(partition, next));
            }
        }
        truncated.forEach((topic, done) -> records.add(withoutTruncations(image, topic, done)));
        records.addAll(kept.records());
        return Decision.accept(records);
    }

    /**
     * Extends a truncation to the whole log if its tail may have left traces before it (R16):
     * compaction removes replaced keys, and objects record the outcomes of transactions. A mere
     * backup is uploaded again instead.
     */
    static LinkedTopic.Truncation widen(
            LinkedTopic.Truncation wanted, TopicImage topic, RemoteLog remote) {
        boolean storeIsAffected =
                TopicBackups.isBackupOnly(topic)
                        ? remote.start() > wanted.offset()
                        : !remote.isEmpty() || remote.end() > wanted.offset();
        return isCompacted(topic.configs()) || storeIsAffected
                ? new LinkedTopic.Truncation(0, wanted.saveFrom())
                : wanted;
    }

    /** The offset of the partition's pending truncation. */
    private static Optional<Long> truncation(MetadataImage image, TopicIdPartition id) {
        return image.links()
                .topic(id.topicId())
                .map(topic -> topic.truncations().get(id.partition()))
                .map(LinkedTopic.Truncation::offset);
    }

    private static MetadataRecord withoutTruncations(
            MetadataImage image, TopicId id, Set<Integer> done) {
        LinkedTopic topic = image.links().topic(id).orElseThrow();
        Map<Integer, LinkedTopic.Truncation> pending = new HashMap<>(topic.truncations());
        pending.keySet().removeAll(done);
        return new MetadataRecord.LinkedTopicChanged(topic.withTruncations(pending));
    }

    private static boolean isOfLeader(MetadataImage image, RemoteChange change) {
        int index = change.partition().partition();
        return image.topic(change.partition().topicId())
                .filter(topic -> index < topic.partitions().size())
                .filter(topic ->
                        topic.partitions().get(index).leaderEpoch() == change.leaderEpoch())
                .isPresent();
    }

    private static MetadataRecord nextEpoch(MetadataImage image, TopicIdPartition id) {
        TopicImage topic = image.topic(id.topicId()).orElseThrow();
        PartitionImage partition = topic.partitions().get(id.partition());
        return new MetadataRecord.LeaderChange(
                new TopicPartition(topic.name(), id.partition()),
                partition.leader(),
                partition.leaderEpoch() + 1,
                partition.partitionEpoch() + 1);
    }

    private static RemoteLog after(MetadataImage image, RemoteLog present, RemoteChange change) {
        return switch (change) {
            case RemoteChange.Rebuilt _ -> {
                long end = truncation(image, change.partition()).orElse(Long.MAX_VALUE);
                if (end == 0) {
                    yield present.reset();
                }
                yield image.level() >= MetadataLevel.TOPIC_BACKUPS && present.end() > end
                        ? clearedBelow(present, end)
                        : present;
            }
            case RemoteChange.Truncated _ -> {
                long end = truncation(image, change.partition()).orElse(Long.MAX_VALUE);
                // Objects below the truncation may have the outcomes of removed transactions.
                boolean outdated =
                        end != Long.MAX_VALUE && !present.isEmpty() && isBackupOnly(image, change);
                yield (outdated ? clearedBelow(present, end) : present)
                        .withGaps(present.gaps().stream().filter(gap -> gap.to() <= end).toList());
            }
            case RemoteChange.Released _ -> {
                LevelDecider.require(image, MetadataLevel.SAFEGUARDS);
                TopicImage topic = image.topic(change.partition().topicId()).orElseThrow();
                yield isSet(topic.configs(), TopicConfigs.REMOTE_STORAGE_ENABLE)
                                || TopicBackups.isBackupOnly(topic)
                        ? present
                        : present.cleared();
            }
            case RemoteChange.Skipped skipped -> {
                LevelDecider.require(image, MetadataLevel.SAFEGUARDS);
                yield present.skipping(skipped.gap());
            }
            case RemoteChange.Kept kept -> {
                LevelDecider.require(image, MetadataLevel.KEPT_TOPICS);
                yield after(image, present, kept.uploaded());
            }
            case RemoteChange.Deleted deleted -> present.startingAt(deleted.start());
            case RemoteChange.Uploaded uploaded -> {
                RemoteLog next =
                        uploaded.log().startingAt(present.start()).withGaps(present.gaps());
                boolean continues = next.version().sequence() == present.version().sequence() + 1;
                yield continues && next.end() >= present.end() ? next : present;
            }
        };
    }

    private static boolean isBackupOnly(MetadataImage image, RemoteChange change) {
        return TopicBackups.isBackupOnly(image.topic(change.partition().topicId()).orElseThrow());
    }

    /** A log without objects that starts at or below the offset. */
    private static RemoteLog clearedBelow(RemoteLog log, long offset) {
        return log.reset().startingAt(Math.min(log.start(), offset)).withGaps(log.gaps());
    }

    /**
     * Checks a change of a topic's configs against its records in the store, and returns the
     * records that delete them if the change disables tiering or the backup.
     */
    static List<MetadataRecord> reconfigure(
            MetadataImage image, TopicImage topic, Map<String, String> after) {
        Map<Integer, RemoteLog> logs = new TreeMap<>(image.remote().of(topic.id()));
        boolean stored = logs.values().stream().anyMatch(log -> !log.isEmpty());
        TopicImage changed = topic.withConfigs(after);
        boolean wasBackup = TopicBackups.isBackupOnly(topic);
        if (stored
                && !wasBackup
                && isCompacted(after)
                && !isCompacted(topic.configs())
                && !InternalTopics.contains(topic.name())) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "topic '%s' has records in the remote store, so it cannot become a compacted topic: create a compacted topic and copy the records"
                            .formatted(topic.name()));
        }
        // The confirmation alone also deletes a backup that the topic's configs never enabled.
        boolean confirmedNow =
                isSet(after, TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE)
                        && !isSet(topic.configs(), TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE);
        boolean endsBackup = wasBackup && !TopicBackups.isBackupOnly(changed);
        BackupDecider.checkBeginning(image, topic, changed);
        if (isSet(after, TopicConfigs.REMOTE_STORAGE_ENABLE)
                || (wasBackup && !endsBackup)
                || !(confirmedNow
                        || endsBackup
                        || isSet(topic.configs(), TopicConfigs.REMOTE_STORAGE_ENABLE))) {
            return List.of();
        }
        boolean unconfirmed = stored && !isSet(after, TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE);
        if (unconfirmed && endsBackup) {
            BackupDecider.requireConfirmedEnd(changed);
        } else if (unconfirmed) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG,
                    "disabling remote.storage.enable deletes the remote records of topic '%s': also set remote.log.delete.on.disable=true to confirm that, or set remote.log.copy.disable=true to stop uploads and keep the records"
                            .formatted(topic.name()));
        }
        boolean defers = image.level() >= MetadataLevel.SAFEGUARDS && !wasBackup;
        List<MetadataRecord> records = new ArrayList<>();
        logs.forEach((index, log) -> {
            TopicIdPartition id = new TopicIdPartition(topic.id(), index);
            if (!defers || !image.remote().mayServeReplicas(topic, index, after)) {
                records.add(new RemoteLogChanged(id, log.cleared()));
            } else if (topic.partitions().get(index).hasLeader()) {
                // The leader decides what can be deleted. A follower that fetches in the next epoch
                // has stopped its local retention, so the start offset that it reports is final.
                records.add(nextEpoch(image, id));
            }
        });
        return List.copyOf(records);
    }

    private static boolean isCompacted(Map<String, String> configs) {
        return configs.getOrDefault(TopicConfigs.CLEANUP_POLICY, "").contains("compact");
    }

    private static boolean isSet(Map<String, String> configs, String flag) {
        return "true".equals(configs.get(flag));
    }
}
