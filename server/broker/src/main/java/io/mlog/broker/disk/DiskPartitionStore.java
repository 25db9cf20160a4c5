package io.mlog.broker.disk;

import io.mlog.broker.topics.PartitionStore;
import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.producer.ProducerStates;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.partitions.PartitionContext;
import io.mlog.partitions.PartitionSettings;
import io.mlog.partitions.ProducerBudget;
import io.mlog.partitions.ReplayedProducers;
import io.mlog.partitions.ReplicaRepair;
import io.mlog.partitions.Undeletion;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.FoundPartition;
import io.mlog.storage.KeptState;
import io.mlog.storage.LogToOpen;
import io.mlog.storage.NewLog;
import io.mlog.storage.OpenProgress;
import io.mlog.storage.OpenedLog;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.recovery.RecoveryReport;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens partitions from a data directory. Owned by the reconciler's thread. */
public final class DiskPartitionStore implements PartitionStore {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPartitionStore.class);

    private static final int SNAPSHOT_INTERVAL_BYTES = 64 << 20;

    private final DataDirectory directory;
    private final Tuning tuning;
    private final PartitionContext context;
    private final Executor recovery;
    private final Executor creation;
    private final OpenProgress progress;
    private final Map<TopicPartition, Recovered> recovered = new HashMap<>();
    private final Map<TopicPartition, FailedLog> failed = new HashMap<>();
    private final DeletedReplicas deleted;
    private final KeptCleanup cleanup;

    /** The replicas of undeleted topics that were found at startup and are not hosted yet. */
    private final Set<TopicIdPartition> foundAtStart = new HashSet<>();

    /** The partitions whose kept directories cannot be restored until the disk has free space. */
    private final Set<TopicPartition> restoresAwaitingSpace = new HashSet<>();

    private MetadataImage latestImage = MetadataImage.EMPTY;

    /**
     * The broker's configuration of logs.
     *
     * @param producers creates the producer state of each partition
     * @param topicDefaults default values for the configs that a topic does not set
     */
    public record Tuning(ProducerBudget producers, Supplier<Map<String, String>> topicDefaults) {}

    private record Recovered(PartitionLog log, ProducerStates producers, RecoveryReport report) {}

    /** A store that recovers and creates logs on the same executor. */
    public DiskPartitionStore(
            DataDirectory directory,
            Tuning tuning,
            PartitionContext context,
            Executor threads,
            OpenProgress progress) {
        this(directory, tuning, context, threads, threads, progress);
    }

    /**
     * Creates the store without opening any log.
     *
     * @param context shared services of the partitions
     * @param recovery runs the opening of logs, in parallel if possible
     * @param creation runs the fsyncs of new logs, in parallel if possible
     * @param progress called for each opened log
     */
    public DiskPartitionStore(
            DataDirectory directory,
            Tuning tuning,
            PartitionContext context,
            Executor recovery,
            Executor creation,
            OpenProgress progress) {
        this.directory = directory;
        this.tuning = tuning;
        this.context = context;
        this.recovery = recovery;
        this.creation = creation;
        this.progress = progress;
        this.deleted = new DeletedReplicas(directory, context.self().brokerId());
        this.cleanup = new KeptCleanup(directory, context.self().brokerId());
    }

    @Override
    public List<TopicIdPartition> recover(MetadataImage image) throws IOException {
        List<LogToOpen> toOpen = new ArrayList<>();
        List<ProducerStates> states = new ArrayList<>();
        Map<TopicId, LogConfig> configs = new HashMap<>();
        for (FoundPartition found : directory.found(recovery)) {
            if (image.kept().returned().containsKey(found.topicId())) {
                foundAtStart.add(DeletedReplicas.idOf(found));
            }
            if (found.isInPlace() && DeletedReplicas.wasDeleted(image, found)) {
                deleted.add(image, directory.keptTransitions().closed(found));
                continue;
            }
            TopicImage topic = image.topic(found.topicId()).orElse(null);
            if (topic == null
                    || !topic.name().equals(found.topicPartition().topic())
                    || found.topicPartition().partition() >= topic.partitions().size()
                    || isOverruled(found, topic)) {
                setAside(found);
                continue;
            }
            ProducerStates producers = tuning.producers.open(found.topicPartition());
            states.add(producers);
            toOpen.add(
                    new LogToOpen(
                            found,
                            configs.computeIfAbsent(topic.id(), id -> logConfig(settings(topic))),
                            new ReplayedProducers(producers, context.clock())));
        }
        directory.withoutFiles().forEach(empty -> reviewEmpty(image, empty));
        List<OpenedLog> opened = directory.openLogs(toOpen, recovery, progress);
        for (int i = 0; i < opened.size(); i++) {
            recordOpenResult(opened.get(i), states.get(i));
        }
        deleteReassigned(image);
        return suspects(image);
    }

    /**
     * Handles a replica that has no files. If it is still assigned to this broker, its log is
     * created again when it is opened.
     */
    private void reviewEmpty(MetadataImage image, FoundPartition empty) {
        TopicPartition name = empty.topicPartition();
        boolean assignedHere =
                image.topic(name.topic()).filter(it -> it.id().equals(empty.topicId())).isPresent()
                        && image.partition(name)
                                .filter(it -> it.replicas().contains(context.self().brokerId()))
                                .isPresent();
        if (DeletedReplicas.wasDeleted(image, empty)
                && !directory.kept().hasWhole(DeletedReplicas.idOf(empty))) {
            deleted.add(image, directory.keptTransitions().closed(empty));
        } else if (!assignedHere) {
            directory.forget(empty);
        }
    }

    /**
     * Whether the replica is not assigned to this broker, but the cluster has overruled this
     * broker's own metadata log. The missing assignment is then no evidence of a reassignment.
     */
    private boolean isOverruled(FoundPartition found, TopicImage topic) throws IOException {
        return !topic.partitions()
                        .get(found.topicPartition().partition())
                        .replicas()
                        .contains(context.self().brokerId())
                && directory.files().list(directory.root()).stream()
                        .map(path -> String.valueOf(path.getFileName()))
                        .anyMatch(name -> name.startsWith(SetAsideData.OVERRULED));
    }

    private void recordOpenResult(OpenedLog opened, ProducerStates producers) {
        TopicPartition name = opened.partition().topicPartition();
        switch (opened) {
            case OpenedLog.Ready ready ->
                    recovered.put(name, new Recovered(ready.log(), producers, ready.report()));
            case OpenedLog.Failed failure -> {
                producers.account().close();
                failed.put(name, new FailedLog(failure, context.timer().nowMs()));
            }
        }
    }

    private void setAside(FoundPartition unknown) {
        if (!unknown.isInPlace()) {
            return; // A copy that someone made of a deleted partition's directory.
        }
        try {
            Path aside = directory.setAside(unknown);
            LOG.warn(
                    "topic ID {} of {} is not in the metadata: the directory was moved to {}",
                    unknown.topicId(),
                    unknown.topicPartition(),
                    aside);
        } catch (IOException e) {
            LOG.warn(
                    "topic ID {} of {} is not in the metadata, and the directory cannot be moved away: {}",
                    unknown.topicId(),
                    unknown.topicPartition(),
                    e.toString());
        }
    }

    /** Deletes replicas that were reassigned to other brokers while this broker was offline. */
    private void deleteReassigned(MetadataImage image) {
        Map<TopicPartition, PartitionLog> moved = new TreeMap<>();
        recovered.forEach((name, found) -> {
            boolean assignedHere =
                    image.partition(name)
                            .filter(known -> known.replicas().contains(context.self().brokerId()))
                            .isPresent();
            if (!assignedHere) {
                found.producers.account().close();
                moved.put(name, found.log);
            }
        });
        moved.keySet().forEach(recovered::remove);
        moved.forEach((name, log) -> deleteReassigned(image, name, log));
    }

    private void deleteReassigned(MetadataImage image, TopicPartition name, PartitionLog log) {
        KeptImage.Returned returned = image.kept().returned().get(log.topicId());
        if (returned != null && log.latestEpoch() < returned.leaderEpoch()) {
            // The topic may have been undeleted without this replica, and without its records.
            long highWatermark = directory.highWatermark(log);
            deleted.add(
                    image,
                    directory.keptTransitions().close(log, highWatermark, KeptState.NOT_EXACT));
            return;
        }
        try {
            directory.deleteReassignedLog(log);
            LOG.info("{} was reassigned to other brokers; the local replica is deleted", name);
        } catch (IOException e) {
            LOG.warn(
                    "{} was reassigned to other brokers, but the local replica cannot be deleted: {}",
                    name,
                    e.toString());
        }
    }

    private List<TopicIdPartition> suspects(MetadataImage image) {
        List<TopicIdPartition> suspects = new ArrayList<>();
        List<String> losses = new ArrayList<>();
        Map<PartitionName, Long> formerEnds = formerEnds(image);
        boolean soleIsrMemberOfAny = false;
        for (TopicImage topic : new TreeMap<>(image.topicsByName()).values()) {
            for (PartitionImage partition : topic.partitions()) {
                soleIsrMemberOfAny |= isSoleIsrMember(partition);
                TopicPartition name = new TopicPartition(topic.name(), partition.partition());
                if (partition.replicas().contains(context.self().brokerId())
                        && mayHaveLostRecords(
                                new PartitionName(name, topic.id()), image, formerEnds, losses)) {
                    suspects.add(new TopicIdPartition(topic.id(), partition.partition()));
                }
            }
        }
        if (directory.hadCorruptJournal() && soleIsrMemberOfAny) {
            losses.add(
                    0,
                    "the journal was corrupt or truncated, so partitions without another in-sync replica may lack their last records");
        }
        LossNotes.append(directory, context.clock().millis(), losses);
        directory.formerEnds().replace(formerEnds);
        return suspects;
    }

    /**
     * The former end offsets of the logs that are shorter now, and have no other in-sync replica.
     * The checkpoints lag by a second, so the committed offsets of groups count too, but only for a
     * log with another sign of a loss. Any client can commit an offset that no record had. A log
     * that could not be opened yet counts as empty.
     */
    private Map<PartitionName, Long> formerEnds(MetadataImage image) {
        Set<TopicPartition> unused = new HashSet<>();
        directory.withoutFiles().forEach(empty -> unused.add(empty.topicPartition()));
        List<PartitionName> doubtful = new ArrayList<>();
        Map<TopicPartition, Long> known = new HashMap<>();
        for (TopicImage topic : image.topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partition());
                var id = new PartitionName(name, topic.id());
                if (!isSoleIsrMember(partition)) {
                    continue;
                }
                Recovered found = recovered.get(name);
                long end =
                        Math.max(
                                directory.guaranteedOffset(name, topic.id()),
                                directory.formerEnds().of(id));
                boolean mayBeShorter =
                        logEndOffset(name) < end
                                || directory.hadCorruptJournal()
                                || (found == null ? !unused.contains(name) : mayLackItsEnd(found));
                if (mayBeShorter && !isKept(id)) {
                    doubtful.add(id);
                    known.put(name, Math.max(end, logEndOffset(name)));
                }
            }
        }
        List<PartitionLog> offsetLogs =
                recovered.values().stream()
                        .map(Recovered::log)
                        .filter(log ->
                                log.topicPartition()
                                        .topic()
                                        .equals(InternalTopics.CONSUMER_OFFSETS))
                        .toList();
        Map<TopicPartition, Long> raised = new CommittedOffsetScan(known).run(offsetLogs);
        Map<PartitionName, Long> ends = new HashMap<>();
        for (PartitionName id : doubtful) {
            long end = raised.getOrDefault(id.topicPartition(), 0L);
            if (logEndOffset(id.topicPartition()) < end) {
                ends.put(id, end);
            }
        }
        return ends;
    }

    private static boolean mayLackItsEnd(Recovered found) {
        return found.log.isCorrupt()
                || found.report.cutBytes() > 0
                || (found.log.logEndOffset() == 0 && !found.report.clean());
    }

    private boolean isSoleIsrMember(PartitionImage partition) {
        return partition.isr().equals(List.of(context.self().brokerId()));
    }

    /** Whether the replica has no log yet, and gets one from a kept directory. */
    private boolean isKept(PartitionName id) {
        return !recovered.containsKey(id.topicPartition())
                && directory
                        .kept()
                        .has(new TopicIdPartition(id.topicId(), id.topicPartition().partition()));
    }

    private long logEndOffset(TopicPartition name) {
        Recovered found = recovered.get(name);
        return found == null ? 0 : found.log.logEndOffset();
    }

    /**
     * Whether the replica may lack records that it had before the restart. Adds a line to {@code
     * losses} unless another in-sync replica has the missing records.
     */
    private boolean mayHaveLostRecords(
            PartitionName id,
            MetadataImage image,
            Map<PartitionName, Long> formerEnds,
            List<String> losses) {
        TopicPartition name = id.topicPartition();
        if (failed.containsKey(name)) {
            return true;
        }
        Recovered found = recovered.get(name);
        if (isKept(id)) {
            return directory.hadCorruptJournal();
        }
        long guaranteedOffset =
                formerEnds.getOrDefault(id, directory.guaranteedOffset(name, id.topicId()));
        long logEndOffset = logEndOffset(name);
        boolean soleIsrMember = isSoleIsrMember(image.partition(name).orElseThrow());
        if (logEndOffset < guaranteedOffset) {
            LOG.warn(
                    "the log of {} ends at offset {}, but previously held all records below offset {}: this replica does not count as in sync",
                    name,
                    logEndOffset,
                    guaranteedOffset);
            if (soleIsrMember) {
                losses.add(describeLoss(image, id, logEndOffset, guaranteedOffset));
            }
        } else if (soleIsrMember && found != null && found.report.cutEmptiedSegment()) {
            losses.add(
                    "the log of "
                            + name
                            + " had a segment of zeros at offset "
                            + logEndOffset
                            + "; it contained fsynced records only if a file system repair has emptied it");
        }
        return logEndOffset < guaranteedOffset || directory.hadCorruptJournal();
    }

    private String describeLoss(MetadataImage image, PartitionName id, long end, long formerEnd) {
        TopicPartition name = id.topicPartition();
        long from = Math.max(end, directory.formerStartOffset(id));
        long storedEnd = image.remote().of(id.topicId(), name.partition()).end();
        String text = "the log of " + name + " ended at offset " + end + " instead of " + formerEnd;
        if (from >= formerEnd) {
            return text + ", but its records were already deleted";
        }
        return text
                + ", so this broker has lost "
                + ReplicaRepair.describe(List.of(new OffsetGap(from, formerEnd)))
                + (storedEnd > from ? "; the remote store has the offsets below " + storedEnd : "");
    }

    @Override
    public void follow(MetadataImage image) {
        latestImage = image;
        if (image.level() >= MetadataLevel.DEFERRED_CHANGES) {
            directory.appendDeferredChanges();
        }
        for (FailedLog log : List.copyOf(failed.values())) {
            FoundPartition found = log.partition();
            if (found.isInPlace() && DeletedReplicas.wasDeleted(image, found)) {
                failed.remove(found.topicPartition());
                deleted.add(image, directory.keptTransitions().closed(found));
            }
        }
        retry();
    }

    private void retry() {
        if (deleted.retry(latestImage)) {
            cleanup.searchAgain();
        }
    }

    @Override
    public List<TopicId> cleanUp(HostedPartitions hosted) {
        retry();
        return cleanup.step(latestImage, hosted);
    }

    @Override
    public List<Opened> open(List<ImageDelta.Replica> replicas) {
        Map<TopicId, TopicSettings> settings = new HashMap<>();
        List<NewLog> missing = new ArrayList<>();
        List<Opened> opened = new ArrayList<>();
        deleted.expect(latestImage, replicas.stream().filter(this::hasNoLog).toList());
        for (ImageDelta.Replica each : replicas) {
            TopicImage topic = each.topic();
            opened.add(
                    open(
                            each,
                            settings.computeIfAbsent(
                                    topic.id(), id -> settings(topic).appliedIn(latestImage, id)),
                            missing));
        }
        missing.forEach(NewLog::deferFiles);
        directory.createLogs(missing, creation);
        return opened;
    }

    /**
     * Opens one replica. A log that does not exist yet is added to {@code missing}, and the result
     * is then valid only after that log has been created.
     */
    private Opened open(ImageDelta.Replica replica, TopicSettings settings, List<NewLog> missing) {
        TopicPartition name = replica.name();
        TopicImage topic = replica.topic();
        try {
            retryFailedLog(name, topic, settings);
            if (hasNoLog(replica)) {
                restoreKept(replica, settings);
            }
        } catch (IOException failure) {
            return () -> {
                throw failure;
            };
        }
        Recovered found = recovered.remove(name);
        if (found != null) {
            return () -> partition(name, topic.id(), settings, found.log, found.producers);
        }
        ProducerStates producers = tuning.producers.open(name);
        NewLog created =
                new NewLog(
                        new PartitionName(name, topic.id()),
                        logConfig(settings),
                        new ReplayedProducers(producers, context.clock()));
        missing.add(created);
        return () -> {
            try {
                return partition(name, topic.id(), settings, created.log(), producers);
            } catch (IOException failure) {
                producers.account().close();
                throw failure;
            }
        };
    }

    private boolean hasNoLog(ImageDelta.Replica replica) {
        return !recovered.containsKey(replica.name()) && !failed.containsKey(replica.name());
    }

    /** Restores and opens the replica's kept directory, if it has one. */
    private void restoreKept(ImageDelta.Replica replica, TopicSettings settings)
            throws IOException {
        restoresAwaitingSpace.remove(replica.name());
        FoundPartition found;
        try {
            found = deleted.bringBack(latestImage, replica).orElse(null);
        } catch (NoSpaceException full) {
            restoresAwaitingSpace.add(replica.name());
            throw full;
        }
        if (found != null) {
            ProducerStates producers = tuning.producers.open(replica.name());
            OpenedLog opened =
                    directory.openAgain(
                            new LogToOpen(
                                    found,
                                    logConfig(settings),
                                    new ReplayedProducers(producers, context.clock())));
            recordOpenResult(opened, producers);
            if (opened instanceof OpenedLog.Failed failure) {
                throw new IOException(failure.reason());
            }
        }
    }

    /**
     * Retries opening a log that failed to open, if the retry is due. A log that belongs to an
     * earlier topic with the same name is set aside instead.
     */
    private void retryFailedLog(TopicPartition name, TopicImage topic, TopicSettings settings)
            throws IOException {
        FailedLog failedLog = failed.get(name);
        if (failedLog == null) {
            return;
        }
        if (!failedLog.partition().topicId().equals(topic.id())) {
            directory.setAside(failedLog.partition());
        } else if (failedLog.isDue(context.timer().nowMs())) {
            ProducerStates producers = tuning.producers.open(name);
            OpenedLog opened =
                    directory.openAgain(
                            new LogToOpen(
                                    failedLog.partition(),
                                    logConfig(settings),
                                    new ReplayedProducers(producers, context.clock())));
            if (opened instanceof OpenedLog.Failed failure) {
                producers.account().close();
                failedLog.failedAgain(failure, context.timer().nowMs());
                PartitionImage partition = topic.partitions().get(name.partition());
                if (partition.hasLeader() && !partition.countsOn(context.self().brokerId())) {
                    directory.moveOutUnreadable(failure);
                }
                throw new IOException(failedLog.reason());
            }
            recordOpenResult(opened, producers);
        } else {
            throw new IOException(failedLog.reason());
        }
        failed.remove(name);
    }

    private Partition partition(
            TopicPartition name,
            TopicId topicId,
            TopicSettings settings,
            PartitionLog log,
            ProducerStates producers) {
        directory.formerEnds().applyTo(log);
        Partition partition =
                new Partition(
                        name,
                        topicId,
                        log,
                        producers,
                        new PartitionSettings(settings),
                        directory.highWatermark(log),
                        context);
        KeptImage.Returned returned = latestImage.kept().returned().get(topicId);
        if (returned != null) {
            partition.undeleted(
                    new Undeletion(
                            returned.leaderEpoch(),
                            !returned.formerName().equals(name.topic()),
                            foundAtStart.remove(new TopicIdPartition(topicId, name.partition())),
                            latestImage.kept().transactions().get(topicId)));
        }
        return partition;
    }

    @Override
    public boolean awaitsSpace(TopicPartition name) {
        FailedLog log = failed.get(name);
        return (log != null && log.lacksSpace()) || restoresAwaitingSpace.contains(name);
    }

    @Override
    public void update(Partition hosted, TopicSettings settings) {
        hosted.update(new PartitionSettings(settings), logConfig(settings));
    }

    @Override
    public void delete(Partition partition, boolean reassigned) throws IOException {
        TopicId id = partition.topicId();
        boolean mayBeUndeleted = latestImage.topic(id).isPresent();
        if (!reassigned && (latestImage.kept().topic(id).isPresent() || mayBeUndeleted)) {
            // The producer state is saved with the log, so it is released afterwards.
            deleted.keep(latestImage, partition);
            partition.maintenance().releaseProducers();
            return;
        }
        partition.maintenance().releaseProducers();
        try {
            if (reassigned) {
                directory.deleteReassignedLog(partition.log());
            } else {
                directory.deleteLog(partition.log());
            }
        } catch (MlogException failure) {
            throw new IOException(failure.reason(), failure);
        }
    }

    @Override
    public Map<String, String> topicDefaults() {
        return tuning.topicDefaults.get();
    }

    @Override
    public TopicSettings settings(TopicImage topic) {
        return TopicSettings.of(topic, topicDefaults());
    }

    private static LogConfig logConfig(TopicSettings settings) {
        TopicSettings.Segments segments = settings.segments();
        return new LogConfig(
                segments.bytes(),
                segments.ms(),
                segments.jitterMs(),
                Math.max(1, segments.indexIntervalBytes()),
                SNAPSHOT_INTERVAL_BYTES);
    }
}
