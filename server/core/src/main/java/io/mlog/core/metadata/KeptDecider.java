package io.mlog.core.metadata;

import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptImage.Discarded;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.LiveBrokers;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.DiscardChanged;
import io.mlog.core.metadata.image.MetadataRecord.KeptChanged;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RetentionPolicy;
import io.mlog.core.metadata.image.TopicChange;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which removed records are kept, and when they are given up. An entry is kept, then either
 * {@link UndeleteDecider undeleted} or discarded, and forgotten when its data is deleted
 * everywhere.
 */
final class KeptDecider {
    private KeptDecider() {}

    static Decision change(MetadataImage image, KeptStep step) {
        LevelDecider.require(image, MetadataLevel.KEPT_TOPICS);
        return switch (step) {
            case KeptStep.Date date -> Decision.accept(date(image, date));
            case KeptStep.Discard discard -> Decision.accept(discard(image, discard));
            case KeptStep.EndGrace end -> Decision.accept(GraceDecider.end(image, end));
            case KeptStep.Confirm confirm ->
                    Decision.accept(confirm(image, confirm.brokerId(), confirm.ids()));
            case KeptStep.Erase erase -> Decision.accept(erase(image, erase));
            case KeptStep.EndTransaction end ->
                    Decision.accept(KeptTransactionDecider.end(image, end));
            case KeptStep.Undelete undelete ->
                    UndeleteDecider.undelete(RestoreDecider.unlessRestoring(image), undelete);
            case KeptStep.Reclaim reclaim ->
                    ReclaimDecider.reclaim(RestoreDecider.unlessRestoring(image), reclaim);
            case KeptStep.Adopt adopt ->
                    UndeleteDecider.adopt(RestoreDecider.unlessRestoring(image), adopt);
        };
    }

    /** The records of a topic's deletion. */
    static List<MetadataRecord> deletion(MetadataImage image, TopicImage topic) {
        MetadataRecord deleted = new MetadataRecord.TopicDeleted(topic.name(), topic.id());
        if (KeptImage.windowMs(image) == 0) {
            return List.of(deleted);
        }
        KeptTopic kept = deleted(image, topic);
        List<MetadataRecord> records =
                new ArrayList<>(List.of(deleted, new KeptChanged(kept.id(), kept)));
        records.addAll(KeptTransactionDecider.deletion(image, topic));
        return List.copyOf(records);
    }

    /** The entry for a topic that is deleted now. */
    static KeptTopic deleted(MetadataImage image, TopicImage topic) {
        return new KeptTopic(
                topic.id(),
                topic.name(),
                new KeptTopic.Deletion(),
                nextIndex(image),
                KeptTopic.UNDATED,
                topic.configs(),
                topic.partitions(),
                image.remote().of(topic.id()));
    }

    /**
     * The entries for the topics whose retention a command has shortened. They are part of the same
     * image as the new limits, so no broker applies the limits without keeping the records.
     */
    static List<MetadataRecord> shortenings(MetadataImage before, MetadataImage after) {
        if (KeptImage.windowMs(after) == 0) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : shortened(before, after)) {
            RetentionPolicy former = RetentionPolicy.of(before, topic);
            if (before.kept().graces().containsKey(topic.id())) {
                if (before.remote().isRestoring()) {
                    continue; // A restore sets the source's defaults, and intends no deletion.
                }
                former = RetentionPolicy.UNLIMITED;
                records.add(new MetadataRecord.GraceChanged(topic.id(), null));
            }
            KeptTopic earlier = before.kept().retentionOf(topic.id()).orElse(null);
            KeptTopic kept =
                    earlier != null && earlier.cause() instanceof KeptTopic.Retention first
                            ? earlier.withCause(first.withFormer(former.atLeast(first.former())))
                                    .renewed(nextIndex(before))
                            : new KeptTopic(
                                    derivedId(topic.id(), nextIndex(before)),
                                    topic.name(),
                                    new KeptTopic.Retention(topic.id(), former),
                                    nextIndex(before),
                                    KeptTopic.UNDATED,
                                    topic.configs(),
                                    topic.partitions(),
                                    Map.of());
            records.add(new KeptChanged(kept.id(), kept));
        }
        if (RetentionPolicy.byDefault(after).isShorterThan(RetentionPolicy.byDefault(before))) {
            after.kept().topics().values().stream()
                    .filter(kept -> kept.cause() instanceof KeptTopic.Deletion)
                    .map(kept -> new KeptChanged(kept.id(), keepingLimits(kept, before, after)))
                    .forEach(records::add);
        }
        return List.copyOf(records);
    }

    /** Otherwise a lower default would remove a deleted topic's records as soon as it is back. */
    private static KeptTopic keepingLimits(
            KeptTopic kept, MetadataImage before, MetadataImage after) {
        var topic = new TopicImage(kept.name(), kept.id(), kept.partitions(), kept.configs());
        Map<String, String> configs = new HashMap<>(kept.configs());
        configs.putAll(
                RetentionPolicy.of(after, topic).configsFor(RetentionPolicy.of(before, topic)));
        return kept.withConfigs(configs);
    }

    /** The topics, as they were before, whose retention is shorter afterwards. */
    static List<TopicImage> shortened(MetadataImage before, MetadataImage after) {
        Collection<TopicImage> candidates = new ArrayList<>();
        if (RetentionPolicy.byDefault(after).equals(RetentionPolicy.byDefault(before))) {
            for (TopicChange change : TopicChange.between(before, after)) {
                if (change.before() != null) {
                    candidates.add(change.before());
                }
            }
        } else {
            candidates = before.topicsInOrder();
        }
        return candidates.stream()
                .filter(old ->
                        after.topic(old.id())
                                .filter(now ->
                                        RetentionPolicy.of(after, now)
                                                .isShorterThan(RetentionPolicy.of(before, old)))
                                .isPresent())
                .toList();
    }

    /**
     * A link creates a topic with its source's ID, which a kept topic can have. That one is
     * discarded first, and the link repeats its step until the online brokers have deleted it.
     *
     * @return empty if the ID can be used now
     */
    static Optional<List<MetadataRecord>> release(MetadataImage image, TopicId id) {
        if (image.kept().topics().containsKey(id)) {
            return Optional.of(
                    discard(image, new KeptStep.Discard(List.of(id), false, Long.MAX_VALUE)));
        }
        Discarded pending = image.kept().discarded().get(id);
        LiveBrokers live = new LiveBrokers(image);
        return pending != null
                        && (pending.store()
                                || pending.brokers().stream().anyMatch(live::isUnfenced))
                ? Optional.of(List.of())
                : Optional.empty();
    }

    /** Ends a discard that waits only for offline brokers, whose files become outdated replicas. */
    static List<MetadataRecord> forget(MetadataImage image, TopicId id) {
        return image.kept().discarded().containsKey(id)
                ? List.of(new DiscardChanged(id, null))
                : List.of();
    }

    /** A removed broker confirms nothing any more. */
    static List<MetadataRecord> unregister(MetadataImage image, int brokerId) {
        return confirm(image, brokerId, image.kept().discarded().keySet());
    }

    /**
     * Orders the change after everything in the image. Raft's own entries can make the index of the
     * command itself higher.
     */
    static long nextIndex(MetadataImage image) {
        return image.appliedIndex() + 1;
    }

    /** Decisions use no randomness. The source's ID is random, and the index is never repeated. */
    private static TopicId derivedId(TopicId source, long index) {
        return new TopicId(
                source.mostSignificantBits(),
                Long.rotateLeft(source.leastSignificantBits(), 1) ^ (index * 0x9E3779B97F4A7C15L));
    }

    private static List<MetadataRecord> date(MetadataImage image, KeptStep.Date date) {
        List<MetadataRecord> records = new ArrayList<>(GraceDecider.date(image, date));
        image.kept().topics().values().stream()
                .filter(kept ->
                        kept.sinceMs() == KeptTopic.UNDATED && kept.index() <= date.upToIndex())
                .forEach(kept -> records.add(new KeptChanged(kept.id(), kept.since(date.nowMs()))));
        return records;
    }

    private static List<MetadataRecord> discard(MetadataImage image, KeptStep.Discard discard) {
        PartitionBatch.checkSize(discard.ids().size());
        Set<KeptTopic> entries = new LinkedHashSet<>();
        for (TopicId id : discard.ids()) {
            image.kept().topic(id).ifPresent(entries::add);
            image.kept().retentionOf(id).ifPresent(entries::add);
        }
        entries.removeIf(kept -> kept.index() > discard.upToIndex());
        List<MetadataRecord> records = new ArrayList<>();
        for (KeptTopic kept : entries) {
            records.add(new KeptChanged(kept.id(), null));
            // Any broker can have files: reassignments leave kept and saved records behind.
            records.add(
                    new DiscardChanged(
                            kept.id(),
                            new Discarded(
                                    kept.name(),
                                    kept.source(),
                                    nextIndex(image),
                                    discard.requested(),
                                    image.brokers().keySet(),
                                    discard.requested()
                                            && kept.remote().values().stream()
                                                    .anyMatch(RemoteLog::hasManifest))));
        }
        return records;
    }

    private static List<MetadataRecord> erase(MetadataImage image, KeptStep.Erase erase) {
        PartitionBatch.checkSize(erase.floors().size());
        Map<TopicId, Map<Integer, Long>> byTopic = new LinkedHashMap<>();
        for (KeptStep.Floor floor : erase.floors()) {
            byTopic.computeIfAbsent(floor.topic(), _ -> new HashMap<>())
                    .merge(floor.partition(), floor.offset(), Math::max);
        }
        List<MetadataRecord> records = new ArrayList<>();
        byTopic.forEach((source, floors) -> {
            KeptTopic kept = image.kept().retentionOf(source).orElse(null);
            if (kept != null && kept.cause() instanceof KeptTopic.Retention old) {
                old.floors().forEach((index, offset) -> floors.merge(index, offset, Math::max));
                var raised = new KeptTopic.Retention(source, old.former(), floors);
                records.add(new KeptChanged(kept.id(), kept.withCause(raised)));
            }
        });
        return records;
    }

    private static List<MetadataRecord> confirm(
            MetadataImage image, int brokerId, Collection<TopicId> ids) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicId id : ids) {
            Discarded old = image.kept().discarded().get(id);
            if (old != null) {
                Set<Integer> brokers = new HashSet<>(old.brokers());
                brokers.remove(brokerId);
                boolean store = old.store() && brokerId != KeptImage.STORE;
                Discarded next =
                        new Discarded(
                                old.name(),
                                old.source(),
                                old.index(),
                                old.requested(),
                                brokers,
                                store);
                records.add(new DiscardChanged(id, brokers.isEmpty() && !store ? null : next));
            }
        }
        return records;
    }
}
